package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import java.nio.charset.StandardCharsets;

/** The messages between a client and a node. {@link ClientCodec} encodes them. */
public final class ClientMessage {
  private static final int MAX_GROUP_BYTES = 255;

  private ClientMessage() {}

  /**
   * Returns the name of a group.
   *
   * @throws IllegalArgumentException if the name is empty or too long
   */
  public static String checkGroup(String name) {
    int length = name.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0 || length > MAX_GROUP_BYTES) {
      throw new IllegalArgumentException(
          "group name must have 1 to " + MAX_GROUP_BYTES + " bytes in UTF-8: " + length);
    }
    return name;
  }

  /**
   * A request.
   *
   * @param id the client's number for the request on its channel
   * @param request the request, or null if only later releases know it
   * @param channel the client's number for a user of the connection
   * @param group the group that executes the request
   * @param maxResultBytes the size up to which the client accepts the result in parts; 0 if it is
   *     of a release that knows no parts
   */
  public record Request(
      long id, ClientRequest request, long channel, String group, long maxResultBytes) {
    public Request {
      if (group.isEmpty() || group.length() > MAX_GROUP_BYTES / 3) { // else it is valid
        checkGroup(group);
      }
    }
  }

  /**
   * A response.
   *
   * @param id the number of the request
   * @param response the response
   * @param channel the channel of the request
   * @param offset the position of the response's part in the result
   * @param resultBytes the size of the whole result if the response has a part of it, otherwise 0
   */
  public record Response(
      long id, ClientResponse response, long channel, long offset, long resultBytes) {
    /** Creates a response that is complete. */
    public Response(long id, ClientResponse response, long channel) {
      this(id, response, channel, 0, 0);
    }

    public Response {
      if (response == null) { // a response that only later releases know
        response =
            new ClientResponse.Failed(Failure.UNKNOWN, "unknown response from a later version");
      }
    }
  }
}
