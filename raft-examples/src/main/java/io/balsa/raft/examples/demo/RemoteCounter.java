package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.Outcome;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Uses a counter through one node, over HTTP. Thread-safe; all methods block. */
final class RemoteCounter {
  private final RemoteNode node;

  RemoteCounter(RemoteNode node) {
    this.node = node;
  }

  Outcome<Long> increment(long by) throws InterruptedException {
    HttpRequest.Builder request = node.request("/increment?by=" + by);
    return node.send(request.POST(HttpRequest.BodyPublishers.noBody()).build(), this::decode);
  }

  /** Reads the value (linearizable). Retrying a read is always safe. */
  Outcome<Long> get() throws InterruptedException {
    return node.send(node.request("/get").build(), this::decode);
  }

  private Outcome<Long> decode(HttpResponse<byte[]> response) {
    String text = RemoteNode.text(response);
    if (response.statusCode() != HttpService.OK) {
      return new Outcome.NotExecuted<>(text);
    }
    try {
      return new Outcome.Executed<>(Long.parseLong(text));
    } catch (NumberFormatException e) {
      return new Outcome.Unknown<>(node.address() + " is not a node of a counter cluster: " + text);
    }
  }
}
