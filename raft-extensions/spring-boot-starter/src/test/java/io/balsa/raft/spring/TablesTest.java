package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.table.Cell;
import io.balsa.raft.table.TableStateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

@Tag("slow")
class TablesTest {
  private static final RequestCodec<Long, Long> CODEC = JsonCodec.of(Long.class, Long.class);
  private static final String[] CLIENT = {
    "balsa.id=c", "balsa.members=n1=localhost:1", "balsa.insecure=true"
  };

  static class Sum extends TableStateMachine<Long, Long> {
    final Cell<Long> sum = cell("sum", Long.class);

    Sum() {
      super(CODEC);
    }

    @Override
    public Long execute(CommandContext context, Long more) {
      return sum.merge(more, Long::sum);
    }
  }

  static class Proxied extends Sum {
    @Async
    public void report() {}
  }

  @EnableAutoConfiguration
  @EnableAsync(proxyTargetClass = true)
  static class Service {}

  private static ConfigurableApplicationContext run(Class<?> machine, String... properties) {
    return new SpringApplicationBuilder(Service.class, machine)
        .web(WebApplicationType.NONE)
        .properties(properties)
        .run();
  }

  @Test
  void beanServesCommandsButNoDirectRead() {
    try (var service = run(Sum.class)) {
      assertThat(CODEC.send(2L, service.getBean(RaftGroup.class)::propose).join()).isEqualTo(2);
      assertThatThrownBy(service.getBean(Sum.class).sum::get).hasMessageContaining("read(...)");
    }
  }

  @Test
  void clientReplicaShowsNoEmptyTable() {
    try (var service = run(Sum.class, CLIENT)) {
      assertThatThrownBy(service.getBean(Sum.class).sum::get).hasMessageContaining("read(...)");
    }
  }

  @Test
  void proxyIsRefused() {
    assertThatThrownBy(() -> run(Proxied.class)).rootCause().hasMessageContaining("is a proxy");
    assertThatThrownBy(() -> run(Proxied.class, CLIENT))
        .rootCause()
        .hasMessageContaining("is a proxy");
  }
}
