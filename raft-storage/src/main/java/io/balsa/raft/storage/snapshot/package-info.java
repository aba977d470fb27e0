/** Snapshots as files with checksums. */
package io.balsa.raft.storage.snapshot;
