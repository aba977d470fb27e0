/** A lock service with fencing tokens, on {@code raft-coordination}. */
package io.balsa.raft.examples.lock;
