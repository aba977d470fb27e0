package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.TreeMap;

/** The number of each constant that can occur in a message. */
final class WireNumbers {
  private WireNumbers() {}

  /** Returns the numbers by names such as {@code Failure.BUSY}. */
  static Map<String, Object> all() {
    Map<String, Object> numbers = new TreeMap<>();
    numbers.put("Hello.PEER", Hello.PEER);
    numbers.put("Hello.CLIENT", Hello.CLIENT);
    numbers.put("Hello.ADMIN", Hello.ADMIN);
    collect(Hello.class, numbers);
    collect(Welcome.class, numbers);
    collect(Packet.class, numbers);
    collect(ClientMessage.Request.class, numbers);
    collect(ClientMessage.Response.class, numbers);
    return numbers;
  }

  private static void collect(Type declared, Map<String, Object> numbers) {
    if (declared instanceof ParameterizedType list) {
      collect(list.getActualTypeArguments()[0], numbers);
      return;
    }
    Class<?> type = WireTypes.implementation((Class<?>) declared);
    if (type.isEnum()) {
      for (Object constant : type.getEnumConstants()) {
        numbers.put(
            type.getSimpleName() + "." + constant,
            constant instanceof EntryType entry ? entry.code() : ((Enum<?>) constant).ordinal());
      }
    } else if (type.isSealed()) {
      WireTypes.CHOICES.get(type).forEach(choice -> collect(choice, numbers));
    } else if (type.isRecord()) {
      for (RecordComponent component : type.getRecordComponents()) {
        collect(component.getGenericType(), numbers);
      }
    }
  }
}
