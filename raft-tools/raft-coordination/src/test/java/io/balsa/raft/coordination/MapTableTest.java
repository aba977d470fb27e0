package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A watch lists its map only if it must, because a large map takes seconds. */
class MapTableTest {
  private final MapTable table = new MapTable();
  private long index;

  private void write(String map, String prefix, int keys, String value) {
    List<Change> changes =
        IntStream.range(0, keys)
            .mapToObj(i -> new Change(prefix + i, value, MapTable.ANY, Lifetime.UNLIMITED))
            .toList();
    table.write(CommandContext.of(++index), new Write(map, changes));
  }

  private void changeOtherMap(int changes) {
    for (int i = 0; i < changes; i++) {
      write("other", "k", 1, "v");
    }
  }

  @Test
  void watchThatIsBehindGetsTheChangesInPartsOfWholeCommands() {
    write("m", "old", 1, "v");
    for (int i = 0; i < 5; i++) {
      write("m", i + "/", 700, "v");
    }
    List<Integer> sizes = new ArrayList<>();
    for (MapChanges part = table.awaitChanges("m", 1, "");
        part != null;
        part = table.awaitChanges("m", part.index(), "")) {
      assertThat(part.isListing()).isFalse();
      sizes.add(part.entries().size());
      assertThat(part.hasMore()).isEqualTo(sizes.size() < 3);
    }
    assertThat(sizes).containsExactly(1400, 1400, 700);
  }

  @Test
  void watchThatGetsOneLargeCommandIsNotBehind() {
    write("m", "old", 1, "v");
    write("m", "new", 1000, "a value of some length");
    assertThat(table.awaitChanges("m", 1, "").hasMore()).isFalse();
  }

  @Test
  void changesOfOtherMapsCauseNoListing() {
    write("m", "old", 2, "v");
    changeOtherMap(ChangeLog.SIZE + 1);
    write("m", "new", 2, "v");
    assertThat(table.awaitChanges("m", 1, "").entries()).containsOnlyKeys("new0", "new1");
  }

  @Test
  void forgottenPartOfACommandCausesAListing() {
    write("m", "old", 1, "v");
    write("m", "new", 2, "v");
    changeOtherMap(ChangeLog.SIZE - 1);
    assertThat(table.awaitChanges("m", 1, "").isListing()).isTrue();
  }

  @Test
  void forgottenRemovalOfTheLastEntryCausesAListing() {
    write("m", "old", 1, "v");
    write("m", "old", 1, null);
    changeOtherMap(ChangeLog.SIZE);
    write("m", "new", 1, "v");
    assertThat(table.awaitChanges("m", 1, "").isListing()).isTrue();
  }
}
