package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code WireFormatTest} shows that the tool reads new constants as {@code UNKNOWN}. */
class LaterReleaseTest {
  @TempDir Path directory;

  @Test
  void showsANodeWhoseConstantsAreAllUnknown() throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    try (RaftNode<?> node =
        RaftNode.builder("n1", new LocalCluster.Register())
            .members("n1=" + transport.address())
            .storage(FileStorage.open(directory))
            .transport(ofLaterRelease(PacketTransport.class, transport))
            .start()) {
      node.ready().join();
      String nodes = "--nodes=" + transport.address();
      assertThat(balsa("status", nodes)).contains("n1", "unknown");
      assertThat(balsa("status", "--json", nodes)).contains("\"role\":\"UNKNOWN\"");
      assertThat(balsa("events", "--json", nodes)).contains("\"kind\":\"UNKNOWN\"");
    }
  }

  private static String balsa(String... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Balsa.run(new PrintStream(out), new PrintStream(err), args);
    assertThat(err.toString(UTF_8)).isEmpty();
    return out.toString(UTF_8);
  }

  /** Intercepts the transport, its receiver, and the receiver's replies. */
  private static <T> T ofLaterRelease(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            LaterReleaseTest.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              for (int i = 0; i < method.getParameterCount(); i++) {
                Class<?> parameter = method.getParameterTypes()[i];
                if (parameter == PacketTransport.Receiver.class || parameter == Consumer.class) {
                  arguments[i] = ofLaterRelease(parameter, arguments[i]);
                } else if (arguments[i] instanceof ClientResponse response) {
                  arguments[i] = withUnknownConstants(response);
                }
              }
              return method.invoke(target, arguments);
            }));
  }

  private static Object withUnknownConstants(Object value) {
    try {
      if (value instanceof Enum<?> constant) {
        return constant.getDeclaringClass().getField("UNKNOWN").get(null);
      } else if (value instanceof List<?> items) {
        return items.stream().map(LaterReleaseTest::withUnknownConstants).toList();
      } else if (!(value instanceof Record)) {
        return value;
      }
      RecordComponent[] components = value.getClass().getRecordComponents();
      Object[] values = new Object[components.length];
      for (int i = 0; i < values.length; i++) {
        values[i] = withUnknownConstants(components[i].getAccessor().invoke(value));
      }
      Class<?>[] types =
          Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
      return value.getClass().getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
