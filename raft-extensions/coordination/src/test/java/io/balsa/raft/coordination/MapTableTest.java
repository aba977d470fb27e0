package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.coordination.CoordinationCommand.Change;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.MapChanges.Cursor;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A watch reads its whole map again only if it must, because a large map takes seconds. */
class MapTableTest {
  private final MapTable table = new MapTable(new RecentTopics());
  private long index;

  private void write(String map, String prefix, int keys, String value) {
    List<Change> changes =
        IntStream.range(0, keys)
            .mapToObj(i -> new Change(prefix + i, value, MapTable.ANY, Lifetime.UNLIMITED))
            .toList();
    table.write(CommandContext.of(++index), new Write(map, changes));
  }

  private MapChanges changesAfter(long since) {
    return table.awaitChanges("m", Cursor.after(since));
  }

  @Test
  void watchThatIsBehindGetsEachChangedKeyOnce() {
    write("m", "old", 100, "v");
    write("m", "old", 1, null);
    for (int i = 0; i < 10; i++) {
      write("m", "new", 1_000, "v" + i);
    }
    MapChanges page = changesAfter(1);
    assertThat(page.isReset()).isFalse();
    assertThat(page.entries()).hasSize(1_001).containsEntry("old0", null);
    assertThat(table.awaitChanges("m", page.next())).isNull();
  }

  @Test
  void removalsInOtherMapsCauseNoRestart() {
    write("m", "old", 2, "v");
    write("other", "k", 1_000, "v");
    write("other", "k", 999, null);
    assertThat(changesAfter(1)).isNull();
    write("m", "new", 2, "v");
    assertThat(changesAfter(1).entries()).containsOnlyKeys("new0", "new1");
  }

  @Test
  void forgottenRemovalCausesARestart() {
    write("m", "old", 100, "v");
    write("m", "old", 50, null);
    assertThat(changesAfter(1).isReset()).isTrue();
    assertThat(changesAfter(1).entries()).as("keeps few removals").hasSizeLessThan(70);
    assertThat(changesAfter(2)).isNull();
  }

  @Test
  void removalOfTheLastEntryCausesARestart() {
    write("m", "old", 1, "v");
    write("m", "old", 1, null);
    assertThat(changesAfter(1).isReset()).isTrue();
    write("m", "new", 1, "v");
    assertThat(changesAfter(1).isReset()).isTrue();
  }

  /** An entry can end at the index of the command that writes its key again. */
  @Test
  void forgottenRemovalKeepsTheEntryWithTheSameIndex() {
    write("m", "a", 10, "v");
    write("m", "b", 1, "old");
    write("m", "b", 1, null);
    index--;
    write("m", "b", 1, "new");
    write("m", "a", 10, null);
    assertThat(changesAfter(-1).entries()).containsOnlyKeys("b0");
  }

  @Test
  void indexOfAnotherClusterCausesARestart() {
    assertThat(changesAfter(1_000).isReset()).isTrue();
    write("m", "k", 1, "v");
    assertThat(changesAfter(1_000).isReset()).isTrue();
    assertThat(changesAfter(1_000).next()).isEqualTo(Cursor.after(1));
  }
}
