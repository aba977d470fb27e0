package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test of the contract closes its state machines once, and keeps only a few of them open. */
@Tag("slow")
class ContractClosingTest extends StateMachineContract<ContractClosingTest.Store> {
  private static final int MAX_OPEN = 10;

  private final Set<Store> open = new HashSet<>();
  private boolean hasWrongDigest;
  @TempDir Path root;

  final class Store extends FileStore implements AutoCloseable {
    Store(Path directory) {
      super(directory);
      open.add(this);
      assertThat(open).hasSizeLessThanOrEqualTo(MAX_OPEN);
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      assertThat(open).contains(this);
      return super.apply(context, command);
    }

    @Override
    public long digest() {
      assertThat(open).contains(this);
      return hasWrongDigest ? System.identityHashCode(this) : digest;
    }

    @Override
    public void close() {
      assertThat(open.remove(this)).as("was open").isTrue();
    }
  }

  @Override
  protected Store stateMachine() throws IOException {
    return new Store(Files.createTempDirectory(root, "store"));
  }

  @Override
  protected Store reopen(Store closed) {
    assertThat(open).doesNotContain(closed);
    return new Store(closed.directory);
  }

  @Override
  protected byte[] command(RandomGenerator random) {
    return new byte[] {(byte) random.nextInt()};
  }

  @Override
  protected Object state(Store store) {
    return store.sum;
  }

  @Override
  protected Path recordings() {
    return root.resolve("recordings");
  }

  @AfterEach
  void allAreClosed() {
    assertThat(open).isEmpty();
  }

  @Test
  @Override
  void behavesLikeRecordedReleases() throws IOException {
    replayAndRecord("1");
  }

  @Test
  void closesThemAfterAFailure() {
    hasWrongDigest = true;
    assertThatThrownBy(this::equalCommandsGiveEqualResponsesAndStates)
        .isInstanceOf(AssertionError.class);
  }
}
