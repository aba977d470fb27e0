package io.balsa.raft.testkit.simulation;

import io.balsa.raft.core.RaftView;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A later release of the library, with a new kind of log entry and a new role of members.
 *
 * <ul>
 *   <li>Its processes run the present code. In the disk, the network and the invariants, the new
 *       kind and role take the place of known ones. So the processes of the present release find
 *       values that they do not know.
 * </ul>
 */
final class LaterRelease {
  /** A request that this release stores as an entry of the new kind. */
  static final ClientRequest REQUEST = new ClientRequest.OpenSession(1000, 0);

  private static final byte KNOWN_KIND = 1;
  private static final byte NEW_KIND = 100;
  private static final int SECRET_OFFSET = 1 + Long.BYTES;

  /** The priority of the learners that have the new role. */
  private static final int PRIORITY = 77;

  private static final Pattern ROLE =
      Pattern.compile("(?<=^|\n|next-)(learner|witness)(?= .* " + PRIORITY + "\n)");

  private static final List<Class<?>> INTERFACES =
      List.of(NodeStorage.class, LogStore.class, SnapshotStore.class, RaftView.class);

  /** The JDK does not cache the components of a record, and finds them slowly. */
  private static final ClassValue<RecordComponent[]> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
          return type.getRecordComponents();
        }
      };

  private LaterRelease() {}

  /** Returns a configuration in which a member has the new role. */
  static Configuration withNewRole(Configuration configuration, Member member) {
    return configuration.withLearner(member.withPriority(PRIORITY));
  }

  /**
   * Replaces the known kind and role by the new ones, and the new ones by the known ones.
   *
   * @param value what a process of this release exchanges with its disk, the network or the
   *     invariants, or an interface for this exchange
   */
  @SuppressWarnings("unchecked")
  static <T> T convert(T value) {
    if (value instanceof Configuration c && c != Configuration.NONE) {
      return (T) Configuration.fromBytes(convert(EntryType.CONFIGURATION, c.toBytes()));
    } else if (value instanceof List<?> all) {
      return (T) all.stream().map(LaterRelease::convert).toList();
    } else if (value instanceof Record r) {
      return (T) convertComponents(r);
    } else if (value instanceof SnapshotStore.Writer writer) {
      return (T) new ConvertingWriter(writer);
    }
    for (Class<?> type : INTERFACES) {
      if (type.isInstance(value)) {
        return (T) converting(type, value);
      }
    }
    return value;
  }

  private static byte[] convert(EntryType type, byte[] data) {
    if (type == EntryType.CONFIGURATION) {
      String text = new String(data, StandardCharsets.UTF_8);
      if (!text.contains(" " + PRIORITY + "\n")) {
        return data; // the pattern is slow, and each decision converts configurations
      }
      return ROLE.matcher(text)
          .replaceAll(role -> role.group().equals("learner") ? "witness" : "learner")
          .getBytes(StandardCharsets.UTF_8);
    }
    boolean isKnown =
        type == EntryType.SESSION
            && data[0] == KNOWN_KIND
            && ByteBuffer.wrap(data).getLong(SECRET_OFFSET) == 0;
    if (!isKnown && (type != EntryType.SESSION || data[0] != NEW_KIND)) {
      return data;
    }
    byte[] converted = data.clone();
    converted[0] = isKnown ? NEW_KIND : KNOWN_KIND;
    return converted;
  }

  private static Record convertComponents(Record value) {
    RecordComponent[] components = COMPONENTS.get(value.getClass());
    Object[] values = new Object[components.length];
    EntryType type = null;
    try {
      for (int i = 0; i < values.length; i++) {
        Object now = components[i].getAccessor().invoke(value);
        if (now instanceof EntryType t) {
          type = t;
        }
        // Bytes after a type are the data of an entry or a proposal.
        values[i] = type != null && now instanceof byte[] data ? convert(type, data) : convert(now);
      }
      Class<?>[] types =
          Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
      return value.getClass().getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns an object that converts the arguments and the result of each call. */
  private static Object converting(Class<?> type, Object value) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          try {
            Object[] converted =
                arguments == null
                    ? null
                    : Arrays.stream(arguments).map(LaterRelease::convert).toArray();
            return convert(method.invoke(value, converted));
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  private static final class ConvertingWriter extends SnapshotStore.Writer {
    private final SnapshotStore.Writer writer;

    ConvertingWriter(SnapshotStore.Writer writer) {
      this.writer = writer;
    }

    @Override
    public void write(int b) throws IOException {
      writer.write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      writer.write(bytes, offset, length);
    }

    @Override
    public SnapshotMetadata publish() throws IOException {
      return convert(writer.publish());
    }

    @Override
    public void close() throws IOException {
      writer.close();
    }
  }
}
