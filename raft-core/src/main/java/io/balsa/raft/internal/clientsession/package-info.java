/**
 * The caller's side of sessions, in a node or a remote client: numbering, retries, keep-alives and
 * flow control. Exported only to the module of the client.
 *
 * <p>Unlike the table in {@code internal.session}, nothing here is replicated, so this code may use
 * the local clock and random numbers. In return, many threads enter it, including the event loop,
 * so it needs locks and must never block. Start with the overview in {@code ClientSession}.
 */
package io.balsa.raft.internal.clientsession;
