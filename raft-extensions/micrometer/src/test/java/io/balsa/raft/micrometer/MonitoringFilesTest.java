package io.balsa.raft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The alert rules and the dashboard use the names that Prometheus scrapes. */
class MonitoringFilesTest {
  private static final Path FILES = Path.of("monitoring");
  private static final Pattern METRIC = Pattern.compile("balsa_\\w+");

  @Test
  void eachMetricExists() throws IOException {
    List<String> scraped = metrics(scrape().replaceAll("(?m)^#.*", ""));
    for (String file : List.of("alerts.yml", "dashboard.json")) {
      List<String> used = metrics(Files.readString(FILES.resolve(file)));
      assertThat(used).as(file).isNotEmpty().isSubsetOf(scraped);
    }
  }

  private static List<String> metrics(String text) {
    return METRIC.matcher(text).results().map(MatchResult::group).distinct().toList();
  }

  private static String scrape() throws IOException {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Path directory = new SimulatedDisk(new SplittableRandom(1)).root().resolve("data");
    try (RaftHost<?> host =
        RaftHost.builder("h1", group -> new Echo())
            .storage(FileHostStorage.open(directory))
            .transport(new MemoryNetwork().transport())
            .start()) {
      RaftNode<?> node = host.createGroup("orders", "h1=memory:1");
      new HostMetrics(host).bindTo(registry);
      new RaftMetrics(node).bindTo(registry);
      new FollowerMetrics(node, registry, Tags.empty())
          .configurationChanged(Configuration.of(List.of(Member.parse("h2=memory:2"))));
      return registry.scrape();
    }
  }
}
