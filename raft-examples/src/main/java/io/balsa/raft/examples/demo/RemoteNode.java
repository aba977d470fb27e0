package io.balsa.raft.examples.demo;

import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.NodeReport;
import io.balsa.raft.examples.common.Outcome;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;

/** Sends HTTP requests to a node. Thread-safe; all methods block. */
public final class RemoteNode {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /** Longer than a node waits for a leader, which is ten election timeouts. */
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final String address;
  private final HttpClient http;
  private final Duration timeout;

  public RemoteNode(String address, HttpClient http, Duration timeout) {
    this.address = address;
    this.http = http;
    this.timeout = timeout;
  }

  public static HttpClient httpClient() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(CONNECT_TIMEOUT)
        .build();
  }

  String address() {
    return address;
  }

  /** Returns the status of the node, which responds even without a leader. */
  NodeReport status() throws IOException, InterruptedException {
    HttpRequest request = request("/status").timeout(Duration.ofSeconds(10)).build();
    try {
      return NodeReport.parse(text(http.send(request, HttpResponse.BodyHandlers.ofByteArray())));
    } catch (IllegalArgumentException e) {
      throw new IOException(address + " did not return the status of a node", e);
    } catch (ConnectException e) {
      throw new IOException("connection refused by " + address, e);
    }
  }

  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + address + path)).timeout(timeout);
  }

  /**
   * Sends a request.
   *
   * @param decoder decodes a response that is neither a refusal nor a failure
   */
  <T> Outcome<T> send(HttpRequest request, Function<HttpResponse<byte[]>, Outcome<T>> decoder)
      throws InterruptedException {
    HttpResponse<byte[]> response;
    try {
      response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
    } catch (ConnectException | HttpConnectTimeoutException e) {
      return new Outcome.NotExecuted<>("connection refused by " + address);
    } catch (IOException e) {
      return new Outcome.Unknown<>("no response from " + address + ": " + reason(e));
    }
    return switch (response.statusCode()) {
      case HttpService.BAD_REQUEST,
          HttpService.CLOSED,
          HttpService.TOO_LARGE,
          HttpService.NOT_EXECUTED ->
          new Outcome.NotExecuted<>(text(response));
      case HttpService.OK, HttpService.NOT_FOUND, HttpService.CONFLICT -> decoder.apply(response);
      default -> new Outcome.Unknown<>(text(response));
    };
  }

  private static String reason(IOException e) {
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }

  static String text(HttpResponse<byte[]> response) {
    return new String(response.body(), StandardCharsets.UTF_8).strip();
  }
}
