package io.balsa.raft.spring;

import io.balsa.raft.Storage;
import io.balsa.raft.Transport;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.spi.Network;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.IdentityMapper;
import io.balsa.raft.transport.netty.Tls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Reports the beans that look like settings of the node, but have no effect on it. They are no
 * errors: the application may need them for another cluster, or in another profile.
 */
final class UnusedBeans {
  private static final Logger LOG = LoggerFactory.getLogger(UnusedBeans.class);

  private UnusedBeans() {}

  static void report(ListableBeanFactory beans, BalsaProperties properties) {
    report(beans, "it stores its data in balsa.data", Storage.class, LogStorage.class);
    report(
        beans,
        "its connections follow balsa.members and balsa.tls",
        Transport.class,
        Network.class,
        Tls.class);
    if (properties.insecure()) {
      report(
          beans,
          "with balsa.insecure, whoever reaches its port may do everything",
          Authorizer.class,
          IdentityMapper.class);
    }
  }

  private static void report(ListableBeanFactory beans, String reason, Class<?>... types) {
    for (Class<?> type : types) {
      for (String name : beans.getBeanNamesForType(type, true, false)) {
        LOG.warn("the node does not use the {} bean {}: {}", type.getSimpleName(), name, reason);
      }
    }
  }
}
