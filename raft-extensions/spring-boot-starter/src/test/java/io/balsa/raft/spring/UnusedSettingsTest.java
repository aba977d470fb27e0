package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.Storage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;

/** The starter uses the beans and settings of a service, or says that it does not. */
class UnusedSettingsTest {
  @TempDir private Path directory;

  @Test
  void reportsAnAuthorizerWithoutTlsAndAStorageBean() throws IOException {
    Storage storage = FileStorage.open(directory.resolve("own"));
    SpringApplicationBuilder service =
        withAuthorizer(member())
            .properties("balsa.insecure=true")
            .initializers((GenericApplicationContext context) ->
                context.registerBean("disk", Storage.class, () -> storage));
    assertThat(warnings(service))
        .satisfiesExactlyInAnyOrder(
            warning -> assertThat(warning).contains("rules", "balsa.insecure"),
            warning -> assertThat(warning).contains("disk", "balsa.data"));
  }

  @Test
  void reportsTheOptionsOfAnSslBundleButNoAuthorizerThatItUses() throws IOException {
    Authority authority = new Authority("company");
    authority.issue("raft://orders/node/n1").writeTo(directory, "n1");
    Path trusted = Files.writeString(directory.resolve("ca.pem"), authority.certificate());
    String bundle = "spring.ssl.bundle.pem.company.";
    SpringApplicationBuilder service =
        withAuthorizer(member())
            .properties(
                "balsa.tls.cluster=orders",
                "balsa.tls.bundle=company",
                bundle + "keystore.certificate=" + directory.resolve("n1.pem").toUri(),
                bundle + "keystore.private-key=" + directory.resolve("n1.key").toUri(),
                bundle + "truststore.certificate=" + trusted.toUri(),
                bundle + "options.ciphers=TLS_AES_256_GCM_SHA384");
    assertThat(warnings(service)).singleElement().asString().contains("company", "TLS 1.3");
  }

  private SpringApplicationBuilder member() throws IOException {
    return new SpringApplicationBuilder(SslBundleTest.Service.class)
        .web(WebApplicationType.NONE)
        .properties(
            "balsa.members=" + ReplicasTest.freeAddresses("n1"),
            "balsa.id=n1",
            "balsa.data=" + directory.resolve("n1"));
  }

  private static SpringApplicationBuilder withAuthorizer(SpringApplicationBuilder service) {
    return service.initializers((GenericApplicationContext context) ->
        context.registerBean("rules", Authorizer.class, () -> Authorizer.DEFAULT));
  }

  /** Starts and closes a service. Spring Boot resets the loggers before it calls initializers. */
  private static List<String> warnings(SpringApplicationBuilder service) {
    Logger starter = (Logger) LoggerFactory.getLogger("io.balsa.raft.spring");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    service.initializers(_ -> {
      starter.setLevel(Level.WARN);
      starter.addAppender(log);
    });
    try {
      service.run().close();
    } finally {
      starter.detachAppender(log);
      starter.setLevel(null);
    }
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
