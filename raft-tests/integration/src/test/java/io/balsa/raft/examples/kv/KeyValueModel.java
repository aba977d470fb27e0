package io.balsa.raft.examples.kv;

import io.balsa.raft.testkit.history.Model;

/**
 * The specification of a key-value store, for each key. The state is the value, or {@link #NONE}
 * for a missing key. Values are unique, so the result of a swap identifies the previous change.
 */
public class KeyValueModel implements Model<String, KeyValueModel.Request, String> {
  public static final String NONE = "none";

  /** The kinds of requests. */
  public enum Kind {
    GET,
    PUT,
    DELETE,
    APPEND,

    /** Reads a key, and writes it if its version is unchanged. */
    SWAP
  }

  /** A request; the value is empty for reads and deletions. */
  public record Request(Kind kind, String key, String value) {
    @Override
    public String toString() {
      return kind + " " + key + " " + value;
    }
  }

  @Override
  public String initial() {
    return NONE;
  }

  @Override
  public Step<String, String> step(String state, Request request) {
    return switch (request.kind) {
      case GET -> new Step<>(state, state);
      case PUT -> new Step<>(request.value, "put");
      case DELETE -> new Step<>(NONE, deleted(!state.equals(NONE)));
      case APPEND ->
          new Step<>(state.equals(NONE) ? request.value : state + request.value, "appended");
      case SWAP -> new Step<>(request.value, state);
    };
  }

  /** The response to a deletion. */
  public static String deleted(boolean wasThere) {
    return wasThere ? "deleted" : "was not there";
  }

  @Override
  public boolean isReadOnly(Request request) {
    return request.kind == Kind.GET;
  }

  @Override
  public Object key(Request request) {
    return request.key;
  }
}
