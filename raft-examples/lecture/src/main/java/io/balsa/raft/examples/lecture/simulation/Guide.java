package io.balsa.raft.examples.lecture.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The texts of a scenario with their times.
 *
 * @param marks the beginning of each step, and the end of the last step
 */
public record Guide(List<Mark> marks) {
  /** The milliseconds in which a step must end. */
  private static final int MAX_STEP = 400;

  /**
   * The beginning of a step.
   *
   * @param time the time in milliseconds
   * @param texts the text for each run
   */
  public record Mark(long time, List<String> texts) {}

  /**
   * Plays all steps of a scenario. Several runs side by side begin each step together.
   *
   * @return the guide, or null without steps, or if the scenario does not begin, or if a step does
   *     not end in time
   */
  public static Guide play(List<? extends Run<?>> runs) {
    if (runs.get(0).steps().isEmpty() || !runs.stream().allMatch(Run::hasBegun)) {
      return null;
    }
    List<Mark> marks = new ArrayList<>();
    for (int step = 0; step < runs.get(0).steps().size(); step++) {
      int number = step;
      marks.add(mark(runs, runs.stream().map(run -> run.steps().get(number).text())));
      runs.forEach(run -> run.startStep(number));
      if (!awaitEnd(runs, step)) {
        return null;
      }
    }
    marks.add(mark(runs, runs.stream().map(Run::conclusion)));
    return new Guide(marks);
  }

  private static Mark mark(List<? extends Run<?>> runs, Stream<String> texts) {
    return new Mark(runs.get(0).now(), texts.toList());
  }

  private static boolean awaitEnd(List<? extends Run<?>> runs, int step) {
    List<Run<?>> running = new ArrayList<>(runs);
    for (int time = 0; time < MAX_STEP; time++) {
      runs.forEach(Run::advance);
      running.removeIf(run -> run.isDone(step));
      if (running.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Writes the marks as a list. */
  public void writeTo(Json view) {
    view.startList("marks");
    for (Mark mark : marks) {
      view.startObject().field("time", mark.time).startList("texts");
      mark.texts.forEach(view::item);
      view.endList().endObject();
    }
    view.endList();
  }
}
