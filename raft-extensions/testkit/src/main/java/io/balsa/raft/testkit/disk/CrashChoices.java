package io.balsa.raft.testkit.disk;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which unforced changes survive a power cut.
 *
 * <ul>
 *   <li>Of a few changes every subset; of many the first n, the last n, all but one, and only one.
 *   <li>The last write torn at each of its sectors, with all earlier changes and with none.
 *   <li>Overlapping writes in reverse order; new file sizes without the data, and data without the
 *       new size.
 * </ul>
 */
final class CrashChoices {
  private static final int MOST_SECTORS = 16;

  /**
   * One choice.
   *
   * @param description the surviving changes in words
   * @param survivors the surviving changes
   */
  record Choice(String description, Survivors survivors) {}

  /** An unforced change of a name or a file, or the sectors of a failed force. */
  private record Pending(
      long sequence,
      @Nullable NameChange name,
      @Nullable FileNode file,
      @Nullable FileChange change) {
    void keep(Survivors survivors) {
      if (name != null) {
        survivors.keep(name);
      } else if (change != null) {
        survivors.keep(requireNonNull(file), change, null);
      } else {
        FileNode failed = requireNonNull(file);
        failed.abandoned().stream().forEach(sector -> survivors.keepAbandoned(failed, sector));
        survivors.keepUnwritten(failed);
      }
    }

    boolean isWrite() {
      return change != null && !change.isResize();
    }
  }

  private final List<Pending> pending = new ArrayList<>();
  private final List<Choice> choices = new ArrayList<>();
  private final int limit;

  private CrashChoices(Tree tree, int limit) {
    this.limit = limit;
    tree.unforcedNames().forEach(c -> pending.add(new Pending(c.sequence(), c, null, null)));
    for (FileNode file : tree.filesAfterCrash()) {
      file.unforced().forEach(c -> pending.add(new Pending(c.sequence(), null, file, c)));
      if (file.hasFailedForce()) {
        pending.add(new Pending(0, null, file, null));
      }
    }
    pending.sort(Comparator.comparingLong(Pending::sequence));
  }

  /** Returns up to this many choices, always in the same order for the same tree. */
  static List<Choice> of(Tree tree, int limit) {
    CrashChoices all = new CrashChoices(tree, limit);
    all.subsets();
    all.tornWrites();
    all.reversed();
    all.sizes(tree);
    return all.choices;
  }

  private void add(String description, Survivors survivors) {
    if (choices.size() < limit) {
      choices.add(new Choice(description, survivors));
    }
  }

  private Survivors keep(BitSet kept) {
    Survivors survivors = new Survivors();
    kept.stream().forEach(i -> pending.get(i).keep(survivors));
    return survivors;
  }

  private BitSet range(int from, int to) {
    BitSet set = new BitSet();
    set.set(from, to);
    return set;
  }

  private void subsets() {
    int size = pending.size();
    Set<BitSet> subsets = new LinkedHashSet<>();
    subsets.add(range(0, 0));
    subsets.add(range(0, size));
    for (int i = size - 1; i >= 0; i--) {
      BitSet allButOne = range(0, size);
      allButOne.clear(i);
      subsets.add(allButOne);
      subsets.add(range(i, i + 1));
      subsets.add(range(0, i));
      subsets.add(range(i, size));
    }
    if (size < Integer.SIZE - 2 && 1 << size <= limit) {
      for (int bits = 0; bits < 1 << size; bits++) {
        subsets.add(BitSet.valueOf(new long[] {bits}));
      }
    }
    // Leave half of the limit for torn writes and the rest.
    subsets.stream()
        .limit(Math.max(limit / 2, 1L << Math.min(size, 3)))
        .forEach(kept -> add("the changes " + kept + " of " + size + " survive", keep(kept)));
  }

  private void tornWrites() {
    int last = pending.size() - 1;
    while (last >= 0 && !pending.get(last).isWrite()) {
      last--;
    }
    if (last < 0) {
      return;
    }
    int sectors = requireNonNull(pending.get(last).change()).sectors();
    int step = Math.max(1, sectors / MOST_SECTORS);
    for (int s = 1; s < sectors; s += step) {
      tear(last, range(0, s));
      tear(last, range(s, sectors));
      BitSet hole = range(0, sectors);
      hole.clear(s);
      tear(last, hole);
    }
  }

  private void tear(int last, BitSet sectors) {
    for (int before : new int[] {last, 0}) {
      Survivors survivors = keep(range(0, before));
      survivors.keep(
          requireNonNull(pending.get(last).file()),
          requireNonNull(pending.get(last).change()),
          sectors);
      add(
          "the sectors "
              + sectors
              + " of the last write and "
              + before
              + " earlier changes survive",
          survivors);
    }
  }

  private void reversed() {
    if (overlapping()) {
      Survivors survivors = new Survivors();
      for (int i = pending.size() - 1; i >= 0; i--) {
        pending.get(i).keep(survivors);
      }
      add("all changes survive, in reverse order", survivors);
    }
  }

  private boolean overlapping() {
    for (int i = 0; i < pending.size(); i++) {
      for (int j = i + 1; j < pending.size(); j++) {
        Pending one = pending.get(i);
        Pending other = pending.get(j);
        if (one.change() != null
            && other.change() != null
            && one.file() == other.file()
            && one.change().overlaps(other.change())) {
          return true;
        }
      }
    }
    return false;
  }

  private void sizes(Tree tree) {
    for (FileNode file : tree.filesAfterCrash()) {
      if (file.current().size() > file.durable().size()) {
        Survivors grown = new Survivors();
        tree.unforcedNames().forEach(grown::keep);
        grown.resize(file, file.current().size());
        add("names and a new file size survive, without the data", grown);
        Survivors cut = keep(range(0, pending.size()));
        cut.resize(file, file.durable().size());
        add("everything survives except a new file size", cut);
      }
    }
  }
}
