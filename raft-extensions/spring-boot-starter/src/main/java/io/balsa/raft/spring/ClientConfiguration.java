package io.balsa.raft.spring;

import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.model.Member;
import io.balsa.raft.transport.netty.Tls;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** The beans of a further replica, which has no node and uses those of the other replicas. */
@Configuration(proxyBeanMethods = false)
@Conditional(ProcessRole.Client.class)
class ClientConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConfiguration.class);

  @Bean
  @ConditionalOnMissingBean
  RaftClient raftClient(BalsaProperties properties, BeanFactory beans) throws IOException {
    ClusterMembers cluster = ClusterMembers.of(properties);
    Level level = properties.id() == null ? Level.INFO : Level.WARN; // the id may be a mistake
    LOG.atLevel(level)
        .log(
            "this process, {}, is not in balsa.members, so it has no node and is a client of {}",
            cluster.id(),
            cluster.nodes());
    Tls tls = ConnectionSecurity.of(properties, beans);
    RaftClient.Builder builder =
        RaftClient.builder(cluster.nodes().stream().map(Member::address).toArray(String[]::new));
    return tls == null ? builder.insecure().open() : builder.tls(tls).open();
  }

  /** Fails as on the nodes: their state machine on disk would get the commands of the locks. */
  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Coordination coordination(
      RaftClient client, BalsaProperties properties, ObjectProvider<StateMachine> stateMachines) {
    if (stateMachines.stream().anyMatch(own -> own.appliedIndex() != StateMachine.IN_MEMORY)) {
      throw new NoCoordinationException();
    }
    return Coordination.connect(client, ClusterMembers.of(properties).id().value());
  }
}
