package io.balsa.raft.internal.support;

import io.balsa.raft.Session;
import java.util.concurrent.CompletableFuture;

/** A session whose order of commands can continue in another session. */
public interface ReplaceableSession extends Session {

  /**
   * Opens a session with the same timeout, once all commands of this one have an outcome. The entry
   * that opens it ends this session, so a command with an unknown outcome cannot run after those of
   * the successor.
   *
   * @return a future like that of {@code openSession}
   */
  CompletableFuture<Session> openSuccessor();
}
