package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.LockInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Lists the locks and elections of all replicas at {@code /actuator/locks}. */
@Endpoint(id = "locks")
class LocksEndpoint {
  private final @Nullable Coordination coordination;

  LocksEndpoint(@Nullable Coordination coordination) {
    this.coordination = coordination;
  }

  @ReadOperation
  List<LockInfo> locks() {
    return coordination == null ? List.of() : coordination.locks("").join();
  }
}
