package io.balsa.raft.storage;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.storage.wal.WalLogStore;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.WithLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Opens file storages with small segments and without background threads. */
public final class TestStorage {
  private TestStorage() {}

  /** Opens a directory. */
  public static NodeStorage open(Path directory, long segmentBytes) throws IOException {
    NodeStorage files = NodeStorage.of(FileStorage.open(directory));
    return new NodeStorage() {
      @Override
      public LogStore open(String group, Identity identity, Environment environment)
          throws IOException {
        return files.open(group, identity, quiet(environment, segmentBytes));
      }

      @Override
      public void close() throws IOException {
        files.close();
      }
    };
  }

  /** Opens the directory of a host. */
  public static SharedStorage openHost(Path directory, long segmentBytes) throws IOException {
    return SharedDirectoryStorage.open(directory, quiet(Environment.system(), segmentBytes));
  }

  /** Opens the directory of a host with a background thread. */
  public static SharedStorage openHostWithThread(Path directory, long segmentBytes)
      throws IOException {
    return openHost(directory, segmentBytes, Environment.system().runner("background", 1_000_000));
  }

  /** Opens the directory of a host with a runner for the background. */
  public static SharedStorage openHost(Path directory, long segmentBytes, Runner background)
      throws IOException {
    return SharedDirectoryStorage.open(
        directory, quiet(Environment.system(), segmentBytes, background));
  }

  /** Deletes a group as if the process died before it removes the files of the group. */
  public static void deleteOnlyInLog(SharedStorage host, String group) throws IOException {
    ((SharedDirectoryStorage) host).deleteInLog(group);
  }

  /** Opens the storage of one group in the directory of a host. */
  public static NodeStorage openGroup(Path directory, long segmentBytes, String name)
      throws IOException {
    SharedStorage host = openHost(directory, segmentBytes);
    NodeStorage group = host.group(name);
    return new NodeStorage() {
      @Override
      public LogStore open(String opened, Identity identity, Environment environment)
          throws IOException {
        return group.open(opened, identity, environment);
      }

      @Override
      public void close() throws IOException {
        try (host) {
          group.close();
        }
      }
    };
  }

  /** Returns the root of an empty disk in memory. */
  public static Path newDisk() {
    return new SimulatedDisk(new SplittableRandom(1)).root();
  }

  /** Returns an empty storage on a disk in memory. */
  public static NodeStorage inMemory() throws IOException {
    return NodeStorage.of(FileStorage.open(newDisk().resolve("data")));
  }

  /** An environment with this segment size and without background threads. */
  public static Environment quiet(Environment environment, long segmentBytes) {
    return quiet(environment, segmentBytes, new Inline());
  }

  /** An environment with this segment size, and with a runner for the background. */
  public static Environment quiet(Environment environment, long segmentBytes, Runner background) {
    return new ForwardingEnvironment(environment) {
      @Override
      public Runner runner(String name, long periodNanos) {
        return background;
      }

      /** The seed of a crash test then repeats each byte of the log. */
      @Override
      public RandomGenerator random() {
        return new SplittableRandom(1);
      }

      @Override
      public Limits limits() {
        return WithLimits.segmentBytes(super.limits(), segmentBytes);
      }
    };
  }

  /** Returns whether a group of a host can write while this thread syncs the log of the host. */
  public static boolean acceptsWritesDuringSync(LogStore store) {
    WalLogStore group = (WalLogStore) store;
    return !group.isClosed() && group.log.syncs().acceptsWrites();
  }

  /** Runs the background work of a store. */
  public static void maintain(LogStore store) {
    ((WalLogStore) store).log.maintain();
  }

  /** Runs its task only when the test does. */
  public static final class ManualRunner implements Runner {
    private Runnable task;

    @Override
    public void start(Runnable callback) {
      task = callback;
    }

    public void poll() {
      task.run();
    }

    @Override
    public void wake() {}

    @Override
    public void stop() {}
  }

  /** Runs its task immediately when it is woken, and never by itself. */
  private static final class Inline implements Runner {
    private Runnable poll = () -> {};

    @Override
    public void start(Runnable callback) {
      poll = callback;
    }

    @Override
    public void wake() {
      poll.run();
    }

    @Override
    public void stop() {}
  }
}
