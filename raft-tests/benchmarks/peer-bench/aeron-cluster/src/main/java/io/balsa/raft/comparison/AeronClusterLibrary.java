package io.balsa.raft.comparison;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster.Role;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;

/**
 * Aeron Cluster with these settings:
 *
 * <ul>
 *   <li>The archive syncs the log. By default, it leaves this to the operating system.
 *   <li>The driver and the archive of each member have one thread each. By default, they have six,
 *       which need a processor each.
 *   <li>Tuning: idle threads sleep for 50 µs. By default, they back off to 1 ms at each step of a
 *       command. The default is faster with many commands in flight, so a run measures both.
 * </ul>
 */
public final class AeronClusterLibrary implements RaftLibrary {
  private static final int SYNC_DATA = 1;

  /** The consensus module, and the data that members send each other. */
  private static final int PORTS = 5;

  private static final class Sum implements ClusteredService {
    private final MutableDirectBuffer response = new ExpandableArrayBuffer(Long.BYTES);
    private volatile Role role = Role.FOLLOWER;
    private io.aeron.cluster.service.Cluster cluster;
    private long sum;

    @Override
    public void onStart(io.aeron.cluster.service.Cluster started, Image snapshot) {
      cluster = started;
      role = started.role();
    }

    @Override
    public void onSessionMessage(
        ClientSession session,
        long timestamp,
        DirectBuffer buffer,
        int offset,
        int length,
        Header header) {
      sum += length;
      response.putLong(0, sum);
      while (session != null && session.offer(response, 0, Long.BYTES) < 0) {
        cluster.idleStrategy().idle();
      }
    }

    @Override
    public void onRoleChange(Role newRole) {
      role = newRole;
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(
        ClientSession session, long timestamp, io.aeron.cluster.codecs.CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {}

    @Override
    public void onTerminate(io.aeron.cluster.service.Cluster terminated) {}
  }

  private static final class AeronMember implements Member {
    private final Sum service;
    private final String driver;
    private final ClusteredMediaDriver node;
    private final ClusteredServiceContainer container;
    private AeronClient client;

    AeronMember(
        Sum service,
        String driver,
        ClusteredMediaDriver node,
        ClusteredServiceContainer container) {
      this.service = service;
      this.driver = driver;
      this.node = node;
      this.container = container;
    }

    @Override
    public boolean isLeader() {
      return service.role == Role.LEADER;
    }

    @Override
    public synchronized CompletableFuture<?> propose(byte[] command) {
      if (client == null) {
        client = new AeronClient(driver);
      }
      return client.send(command);
    }

    /** Aeron Cluster has no other linearizable read. */
    @Override
    public CompletableFuture<?> read() {
      return propose(new byte[0]);
    }

    @Override
    public void kill() {
      container.close();
      node.close();
    }
  }

  @Override
  public Member start(Setup setup, int index) throws IOException {
    Path directory = setup.directory(index);
    String driver = Setup.SHARED_MEMORY.resolve("aeron-" + setup.ports().get(index)).toString();
    String ipc = "aeron:ipc";
    AeronArchive.Context archive =
        new AeronArchive.Context()
            .aeronDirectoryName(driver)
            .controlRequestChannel(ipc)
            .controlResponseChannel(ipc);
    ClusteredMediaDriver node =
        ClusteredMediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(driver)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idle()),
            new Archive.Context()
                .aeronDirectoryName(driver)
                .archiveDir(directory.resolve("archive").toFile())
                .controlChannel(channel(address(setup, index, 4)))
                .replicationChannel(channel(Setup.HOST + ":0"))
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(AeronClusterLibrary::idle)
                .fileSyncLevel(SYNC_DATA)
                .catalogFileSyncLevel(SYNC_DATA),
            new ConsensusModule.Context()
                .aeronDirectoryName(driver)
                .clusterDir(directory.resolve("cluster").toFile())
                .clusterMemberId(index)
                .idleStrategySupplier(AeronClusterLibrary::idle)
                .clusterMembers(
                    IntStream.range(0, setup.ports().size())
                        .mapToObj(member -> member + "," + addresses(setup, member))
                        .collect(Collectors.joining("|")))
                .ingressChannel("aeron:udp")
                .isIpcIngressAllowed(true)
                .replicationChannel(channel(Setup.HOST + ":0"))
                .archiveContext(archive.clone())
                .fileSyncLevel(SYNC_DATA)
                .leaderHeartbeatTimeoutNs(
                    TimeUnit.MILLISECONDS.toNanos(Setup.ELECTION_TIMEOUT_MILLIS)));
    Sum service = new Sum();
    ClusteredServiceContainer container =
        ClusteredServiceContainer.launch(
            new ClusteredServiceContainer.Context()
                .aeronDirectoryName(driver)
                .clusterDir(directory.resolve("cluster").toFile())
                .archiveContext(archive.clone())
                .idleStrategySupplier(AeronClusterLibrary::idle)
                .clusteredService(service));
    return new AeronMember(service, driver, node, container);
  }

  static IdleStrategy idle() {
    return RaftLibrary.isTuned() ? new SleepingIdleStrategy(50_000) : new BackoffIdleStrategy();
  }

  private static String addresses(Setup setup, int member) {
    return IntStream.range(0, PORTS)
        .mapToObj(purpose -> address(setup, member, purpose))
        .collect(Collectors.joining(","));
  }

  /** Aeron uses UDP, whose ports are independent of those of TCP. */
  private static String address(Setup setup, int member, int purpose) {
    return Setup.HOST + ":" + (10_000 + (setup.ports().get(member) * PORTS + purpose) % 50_000);
  }

  private static String channel(String address) {
    return "aeron:udp?endpoint=" + address;
  }
}
