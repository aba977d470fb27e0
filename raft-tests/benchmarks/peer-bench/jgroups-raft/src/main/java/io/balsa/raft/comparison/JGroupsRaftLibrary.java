package io.balsa.raft.comparison;

import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;
import org.jgroups.util.Util;

/**
 * jgroups-raft over TCP. Three settings differ from the defaults: it syncs its log, it turns off
 * Nagle's algorithm, and it takes no snapshot during a run, instead of one for each MB of commands.
 */
public final class JGroupsRaftLibrary implements RaftLibrary {
  private static final String PROTOCOLS =
      """
      <config xmlns="urn:org:jgroups">
        <TCP bind_addr="%1$s" bind_port="%2$d" port_range="0" diag.enabled="false" tcp_nodelay="true"
          bundler.max_size="64K" thread_pool.min_threads="2" thread_pool.max_threads="100"/>
        <TCPPING initial_hosts="%3$s" port_range="0"/>
        <MERGE3 min_interval="10000" max_interval="30000"/>
        <FD_SOCK2/>
        <FD_ALL3 timeout="%4$d" interval="%5$d"/>
        <VERIFY_SUSPECT2 timeout="%5$d"/>
        <pbcast.NAKACK2 use_mcast_xmit="false"/>
        <UNICAST3 conn_expiry_timeout="0"/>
        <pbcast.STABLE desired_avg_gossip="50000" max_bytes="4M"/>
        <raft.NO_DUPES/>
        <pbcast.GMS print_local_addr="false" join_timeout="1000"/>
        <UFC max_credits="2M" min_threshold="0.4"/>
        <MFC max_credits="2M" min_threshold="0.4"/>
        <FRAG4 frag_size="60K"/>
        <raft.ELECTION/>
        <raft.RAFT members="%6$s" raft_id="n%7$d" max_log_size="1000000000000"/>
      </config>
      """;

  private static final class Sum implements StateMachine {
    private volatile long sum;

    @Override
    public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
      if (length > 0) {
        sum += length;
      }
      return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
    }

    @Override
    public void readContentFrom(DataInput in) {
      throw new UnsupportedOperationException("a run takes no snapshot");
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
      out.writeLong(sum);
    }
  }

  private record JGroupsMember(JChannel channel, RaftHandle handle) implements Member {
    @Override
    public boolean isLeader() {
      return handle.isLeader();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
      try {
        return handle.setAsync(command, 0, command.length);
      } catch (Exception e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public CompletableFuture<?> read() {
      try {
        return handle.getAsync(new byte[0], 0, 0);
      } catch (Exception e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    @Override
    public void kill() throws Exception {
      Util.shutdown(channel);
    }
  }

  /** If nothing was written since the last read, the leader does not ask a quorum again. */
  @Override
  public boolean hasQuorumReads() {
    return false;
  }

  @Override
  public Member start(Setup setup, int index) throws Exception {
    String protocols =
        PROTOCOLS.formatted(
            Setup.HOST,
            setup.bindPorts().get(index),
            setup.ports().stream()
                .map(port -> Setup.HOST + "[" + port + "]")
                .collect(Collectors.joining(",")),
            Setup.ELECTION_TIMEOUT_MILLIS,
            Setup.ELECTION_TIMEOUT_MILLIS / 4,
            IntStream.range(0, setup.ports().size())
                .mapToObj(i -> "n" + i)
                .collect(Collectors.joining(",")),
            index);
    if (!setup.bindPorts().equals(setup.ports())) {
      String external =
          "external_addr=\"%s\" external_port=\"%d\" "
              .formatted(Setup.HOST, setup.ports().get(index));
      // FD_SOCK2 derives its peers' ports from the external ones, where nothing forwards them.
      protocols = protocols.replace("<TCP ", "<TCP " + external).replace("<FD_SOCK2/>", "");
    }
    JChannel channel =
        new JChannel(new ByteArrayInputStream(protocols.getBytes(StandardCharsets.UTF_8)));
    RAFT raft = channel.name("n" + index).getProtocolStack().findProtocol(RAFT.class);
    raft.logDir(setup.directory(index).toString());
    raft.logUseFsync(true);
    RaftHandle handle = new RaftHandle(channel, new Sum());
    channel.connect("comparison");
    return new JGroupsMember(channel, handle);
  }
}
