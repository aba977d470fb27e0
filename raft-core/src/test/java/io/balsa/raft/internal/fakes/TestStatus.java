package io.balsa.raft.internal.fakes;

import io.balsa.raft.internal.value.NodeStatusRecord;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Creates the status of a node for tests. */
public final class TestStatus {
  private static final Map<Class<?>, Object> OTHERS =
      Map.of(
          NodeStatus.Check.class,
          new NodeStatus.Check(true, ""),
          Duration.class,
          Duration.ofSeconds(1),
          List.class,
          List.of(),
          boolean.class,
          false,
          long.class,
          1L,
          int.class,
          1);

  private TestStatus() {}

  public static NodeStatus of(
      NodeId self, Role role, NodeId leader, NodeStatus.Health health, Configuration members) {
    return of(self, role, leader, health, members, Duration.ZERO);
  }

  public static NodeStatus of(
      NodeId self,
      Role role,
      NodeId leader,
      NodeStatus.Health health,
      Configuration members,
      Duration lag) {
    Map<String, Object> given =
        Map.of("id", self, "health", health, "role", role, "configuration", members, "lag", lag);
    RecordComponent[] components = NodeStatusRecord.class.getRecordComponents();
    Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      String name = components[i].getName();
      Object other = OTHERS.get(components[i].getType());
      values[i] = name.equals("leader") ? leader : given.getOrDefault(name, other);
    }
    try {
      return (NodeStatus) NodeStatusRecord.class.getDeclaredConstructors()[0].newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
