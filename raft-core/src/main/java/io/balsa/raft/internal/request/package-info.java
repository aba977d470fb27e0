/** Proposals and reads, from the caller to their result. */
package io.balsa.raft.internal.request;
