/** Taking, sending and downloading snapshots (dissertation chapter 5). */
package io.balsa.raft.internal.snapshot;
