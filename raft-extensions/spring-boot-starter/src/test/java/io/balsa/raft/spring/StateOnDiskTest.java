package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.jackson.JsonCodec;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.locks.LockRegistry;

/** A service whose state machine keeps its state on disk has everything but coordination. */
@Tag("slow")
class StateOnDiskTest {
  private static final String[] CLIENT = {
    "balsa.id=c", "balsa.members=n1=localhost:1", "balsa.insecure=true"
  };

  static class Database extends StarterTest.Counter {
    private long index;

    @Override
    public void batchApplied(long lastIndex) {
      index = lastIndex;
    }

    @Override
    public long appliedIndex() {
      return index;
    }
  }

  @EnableAutoConfiguration
  @Import(Database.class)
  static class Service {}

  /** ShedLock is on the class path of the tests, and would use the locks of the cluster. */
  static class OwnLocks implements LockProvider {
    @Override
    public Optional<SimpleLock> lock(LockConfiguration task) {
      return Optional.empty();
    }
  }

  record UsesCoordination(Coordination coordination) {}

  record UsesRegistry(LockRegistry<Lock> registry) {}

  private static SpringApplicationBuilder service(Class<?>... beans) {
    return new SpringApplicationBuilder(beans).sources(Service.class).web(WebApplicationType.NONE);
  }

  @Test
  void nodeServesCommands() {
    try (var service = service(OwnLocks.class).run()) {
      RequestCodec<String, Void> codec = JsonCodec.of(String.class, Void.class);
      codec.send("add", service.getBean(RaftGroup.class)::propose).join();
      assertThat(service.getBean(LocksEndpoint.class).locks()).isEmpty();
      assertThat(service.getBean(MeterRegistry.class).find("balsa.raft.has.leader").gauge())
          .isNotNull();
    }
  }

  @Test
  void clientHasNoCoordinationEither() {
    try (var service = service(OwnLocks.class).properties(CLIENT).run()) {
      assertThatThrownBy(() -> service.getBean(Coordination.class))
          .hasRootCauseInstanceOf(NoCoordinationException.class);
    }
  }

  @Test
  void useOfCoordinationFailsTheStartWithTheReason() {
    assertExplained(service(OwnLocks.class, UsesCoordination.class));
    assertExplained(service(OwnLocks.class, UsesRegistry.class));
    assertExplained(service());
  }

  private static void assertExplained(SpringApplicationBuilder service) {
    assertThatThrownBy(service::run).hasRootCauseInstanceOf(NoCoordinationException.class);
  }
}
