package io.balsa.raft.transport.netty.records;

import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.transport.netty.codec.WireTypes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates valid messages of all types, by reflection, for tests of codecs and transports. Equal
 * seeds give equal messages. A new component of a record does not change the other components.
 */
public final class RandomRecords {
  /** Numbers that use all 64 or 32 bits. The others are not negative. */
  private static final Set<String> ANY_BITS =
      Set.of(
          "Proposal.id",
          "Outcome.id",
          "Execute.id",
          "ReplicaReport.hash",
          "SnapshotChunk.checksum");

  private static final Set<String> POSITIVE = Set.of("term", "sequence");

  private RandomRecords() {}

  /** Returns a message of each type that implements the sealed interface. */
  public static <T> List<T> each(Class<T> type, long seed) {
    return records(type).flatMap(record -> each(type, record, seed)).toList();
  }

  /** Returns several messages of a type that contains a value of a sealed interface. */
  private static <T> Stream<T> each(Class<T> type, Class<?> record, long seed) {
    for (RecordComponent component : record.getRecordComponents()) {
      if (component.getType().isSealed()) {
        return each(component.getType(), seed).stream()
            .map(choice -> type.cast(record(record, seed, choice)));
      }
    }
    return Stream.of(type.cast(record(record, seed, null)));
  }

  /** Returns the records of a sealed type. */
  public static Stream<Class<?>> records(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type)
        : Stream.of(type.getPermittedSubclasses())
            .sorted(Comparator.comparing(Class::getName))
            .flatMap(RandomRecords::records);
  }

  private static Object record(Class<?> declared, long seed, @Nullable Object choice) {
    Class<?> type = WireTypes.implementation(declared);
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      long itsSeed = 31 * seed + components[i].getName().hashCode();
      values[i] =
          choice != null && types[i].isSealed() ? choice : value(type, components[i], itsSeed);
    }
    try {
      return valid(type.getDeclaredConstructor(types).newInstance(values));
    } catch (InvocationTargetException e) {
      throw new AssertionError(type + " rejects " + text(Arrays.asList(values)), e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  /** Corrects components that depend on each other. */
  private static Object valid(Object record) {
    if (record instanceof Message.AppendEntries m) {
      LogPosition previous = m.previous();
      long term = Math.max(m.term(), previous.term());
      List<Entry> entries = new ArrayList<>();
      for (Entry e : m.entries()) {
        long index = previous.index() + entries.size() + 1;
        entries.add(new Entry(term, index, e.type(), e.time(), e.data()));
      }
      return new Message.AppendEntries(
          term, m.round(), previous, m.commitIndex(), entries, m.lease());
    } else if (record instanceof Message.InstallSnapshot m) {
      long term = Math.max(m.term(), m.snapshot().last().term());
      return new Message.InstallSnapshot(term, m.round(), m.snapshot(), m.lease());
    } else if (record instanceof SnapshotMetadata m) {
      long index = Math.min(m.configurationIndex(), m.index());
      return new SnapshotMetadata(m.id(), m.last(), index, m.configuration(), m.bytes());
    } else if (record instanceof Packet.Proposal p && p.type() != EntryType.COMMAND) {
      return new Packet.Proposal(p.id(), EntryType.SESSION, p.command(), p.maxResultBytes());
    }
    return record;
  }

  private static @Nullable Object value(Class<?> record, RecordComponent component, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Class<?> type = component.getType();
    boolean isNullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
    if (isNullable && type != AdminOperation.class && random.nextInt(4) == 0) {
      return null;
    } else if (type == List.class) {
      ParameterizedType list = (ParameterizedType) component.getGenericType();
      Class<?> itemType = (Class<?>) list.getActualTypeArguments()[0];
      return random.longs(random.nextInt(4)).mapToObj(s -> record(itemType, s, null)).toList();
    } else if (type.isSealed()) {
      List<?> choices = each(type, seed);
      return choices.get(random.nextInt(choices.size()));
    } else if (type == LogPosition.class
        && record != SnapshotMetadata.class
        && random.nextInt(4) == 0) {
      return LogPosition.ZERO;
    } else if (WireTypes.implementation(type).isRecord() && type != NodeId.class) {
      return record(type, seed, null);
    } else if (type == long.class || type == int.class) {
      boolean any = ANY_BITS.contains(record.getSimpleName() + "." + component.getName());
      boolean isPositive = record == LogPosition.class || POSITIVE.contains(component.getName());
      long number = any ? random.nextLong() : Math.max(isPositive ? 1 : 0, number(random));
      return type == long.class ? (Object) number : (Object) (int) (any ? number : number >>> 32);
    }
    return simple(type, random);
  }

  private static Object simple(Class<?> type, SplittableRandom random) {
    if (type == boolean.class) {
      return random.nextBoolean();
    } else if (type == String.class) {
      return "text " + random.nextInt(1000);
    } else if (type == byte[].class) {
      byte[] bytes = new byte[random.nextInt(4) == 0 ? random.nextInt(300) : random.nextInt(9)];
      random.nextBytes(bytes);
      return bytes;
    } else if (type == NodeId.class) {
      return new NodeId("n" + random.nextInt(100));
    } else if (type == UUID.class) {
      return new UUID(random.nextLong(), random.nextLong());
    } else if (type == Duration.class) {
      return Duration.of(number(random) >>> 10, ChronoUnit.MICROS);
    } else if (type == Instant.class) {
      return Instant.ofEpochMilli(number(random) >>> 10);
    } else if (type == Configuration.class) {
      return configuration(random);
    } else if (type.isEnum()) {
      return type.getEnumConstants()[random.nextInt(type.getEnumConstants().length)];
    }
    throw new AssertionError("add a value for " + type);
  }

  /** Returns a number below 2^61, with all lengths equally likely. */
  private static long number(SplittableRandom random) {
    return random.nextLong() >>> (3 + random.nextInt(61));
  }

  private static Configuration configuration(SplittableRandom random) {
    List<Member> members = new ArrayList<>();
    for (int i = 1 + random.nextInt(4); i > 0; i--) {
      members.add(new Member(new NodeId("n" + i), "host:" + (i + random.nextInt(9) * 100)));
    }
    int voters = 1 + random.nextInt(members.size());
    return Configuration.of(members.subList(0, voters), members.subList(voters, members.size()));
  }

  /** Returns a text that is equal for equal messages, because records do not compare arrays. */
  public static String text(@Nullable Object value) {
    if (value instanceof byte[] bytes) {
      return bytes.length + " bytes #" + Integer.toHexString(Arrays.hashCode(bytes));
    } else if (value instanceof List<?> items) {
      return items.stream().map(RandomRecords::text).toList().toString();
    } else if (value instanceof Record && !(value instanceof NodeId)) {
      StringBuilder text = new StringBuilder(value.getClass().getSimpleName());
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        try {
          Object its = component.getAccessor().invoke(value);
          text.append(' ').append(component.getName()).append('=').append(text(its));
        } catch (ReflectiveOperationException e) {
          throw new AssertionError(e);
        }
      }
      return "(" + text + ")";
    }
    return String.valueOf(value);
  }
}
