package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import java.lang.reflect.RecordComponent;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Lists the values in a message by their paths, such as {@code packet.outcomes[0].failure}. The
 * paths consist of names, so they show a change of the order of components or constants.
 */
final class MessageFields {
  private final Map<String, Object> fields = new LinkedHashMap<>();

  private MessageFields() {}

  static Map<String, Object> of(Record message) {
    MessageFields all = new MessageFields();
    all.addComponents("", message);
    return all.fields;
  }

  private void addComponents(String prefix, Record record) {
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      Object value;
      try {
        value = component.getAccessor().invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("cannot read " + component, e);
      }
      String path = prefix + component.getName();
      boolean isChoice = value != null && component.getType().isSealed();
      add(isChoice ? path + ":" + value.getClass().getSimpleName() : path, value);
    }
  }

  private void add(String path, Object value) {
    if (value instanceof List<?> items) {
      fields.put(path + ".size", items.size());
      for (int i = 0; i < items.size(); i++) {
        add(path + "[" + i + "]", items.get(i));
      }
    } else if (value instanceof Configuration configuration) {
      add(path + ".clusterId", configuration.clusterId());
      add(path + ".voters", configuration.voters());
      add(path + ".outgoing", configuration.outgoing());
      add(path + ".learners", configuration.learners());
      add(path + ".roles", new TreeMap<>(configuration.roles()));
      add(path + ".next", configuration.next());
    } else if (value instanceof NodeId id) {
      fields.put(path, id.value());
    } else if (value instanceof Record record) {
      if (record.getClass().getRecordComponents().length == 0) {
        fields.put(path, "{}");
      }
      addComponents(path + ".", record);
    } else {
      fields.put(path, value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value);
    }
  }
}
