package io.balsa.raft.client;

import io.balsa.raft.internal.protocol.ClientResponse;

/** Receives the responses to the requests of a client, and the other events of its connection. */
interface ResponseReceiver {
  /** The node has accepted the connection, so that requests can be sent. */
  void onConnected();

  void onResponse(long messageId, ClientResponse response);

  /** The connection is closed, or was never opened. */
  void onDisconnected(String reason);

  /** Data has arrived, perhaps only a part of a response. */
  default void onData() {}

  /** The connection can send data without delay again. */
  default void onWritable() {}
}
