package io.balsa.raft.examples.lecture;

import io.balsa.raft.examples.lecture.paxos.PaxosCourses;
import io.balsa.raft.examples.lecture.raft.RaftCourse;
import io.balsa.raft.examples.lecture.simulation.Course;
import io.balsa.raft.examples.lecture.simulation.Guide;
import io.balsa.raft.examples.lecture.simulation.Json;
import io.balsa.raft.examples.lecture.simulation.Run;
import io.balsa.raft.examples.lecture.transcript.TranscriptFile;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The present run, or two runs side by side, as the script of the page controls them. All runs
 * share one clock.
 */
public final class Page {
  private static final List<Course<?>> COURSES =
      List.of(RaftCourse.create(), PaxosCourses.paxos(), PaxosCourses.multiPaxos());

  /** An action in a link, such as "/265.stop.n1". */
  private static final Pattern ACTION = Pattern.compile("/\\d+\\.[a-z]");

  private List<Run<?>> runs = List.of(COURSES.get(0).explore(5, 1));

  /** The texts of the scenario, or null after an action of the reader. */
  private Guide guide;

  /** The latest time that was shown, or the end of the scenario. */
  private long end;

  /** Returns all courses with their scenarios as JSON. */
  public String catalog() {
    Json catalog = new Json().startObject().startList("courses");
    COURSES.forEach(course -> course.writeTo(catalog));
    return catalog.endList().endObject().toString();
  }

  /**
   * Replaces the runs by those that a link describes.
   *
   * @param link a result of {@link #link()}, or a shorter text such as "raft/5.17" (five nodes and
   *     the seed 17) or "raft/election" (a scenario). The sign "+" separates two runs.
   * @throws IllegalArgumentException if the link is invalid
   */
  public void open(String link) {
    boolean hasActions = ACTION.matcher(link).find();
    List<Run<?>> opened = new ArrayList<>();
    for (String part : link.split("\\+")) {
      String[] words = part.split("/");
      boolean isScenario = !hasActions && words.length > 2 && !words[1].contains(".");
      opened.add(repeat(isScenario ? words[0] + "/" + words[1] : part));
    }
    long latest = opened.stream().mapToLong(Run::now).max().orElseThrow();
    for (Run<?> run : opened) {
      while (run.now() < latest) {
        run.advance();
      }
    }
    runs = opened;
    guide = hasActions ? null : Guide.play(opened);
    end = runs.get(0).now();
    if (guide != null) {
      String[] first = link.split("\\+")[0].split("/");
      long time = first.length > 2 ? Long.parseLong(first[2]) : 0;
      seek((int) Math.max(start(), Math.min(time, end)));
    }
  }

  /**
   * Replaces the runs by the transcript of a test, see {@link TranscriptFile#open}.
   *
   * @throws IllegalArgumentException if the text is not a transcript
   */
  public void openTranscript(String name, String text) {
    Run<?> transcript = TranscriptFile.open(name, text);
    runs = List.of(transcript);
    guide = null;
    end = text.split("\r?\n").length;
  }

  private long start() {
    return guide == null ? 0 : guide.marks().get(0).time();
  }

  /** Goes to a time. Later actions are repeated when their time comes, until the reader acts. */
  public void seek(int time) {
    if (time < runs.get(0).now()) {
      runs = runs.stream().<Run<?>>map(run -> run.at(time)).toList();
    } else {
      advance((int) (time - runs.get(0).now()));
    }
  }

  private static Run<?> repeat(String link) {
    int end = link.indexOf('/');
    String id = end < 0 ? link : link.substring(0, end);
    for (Course<?> course : COURSES) {
      if (course.id().equals(id)) {
        return Run.repeat(course, link.substring(end + 1));
      }
    }
    throw new IllegalArgumentException("unknown course: " + id);
  }

  /** Returns the text from which {@link #open} repeats the runs up to this point. */
  public String link() {
    long now = runs.get(0).now();
    return runs.stream()
        .map(run -> guide == null ? run.link() : run.startLink() + "/" + now)
        .collect(Collectors.joining("+"));
  }

  /**
   * Executes an action of the reader, see {@link Run#act}. It ends the scenario.
   *
   * @param run the number of the run, from 0
   */
  public void act(int run, String action) {
    runs.get(run).act(action);
    guide = null;
    end = runs.get(0).now();
  }

  /**
   * Lets time pass.
   *
   * @param milliseconds the simulated time
   */
  public void advance(int milliseconds) {
    for (int i = 0; i < milliseconds; i++) {
      runs.forEach(Run::advance);
    }
    end = Math.max(end, runs.get(0).now());
  }

  /** Returns a number that rises with each event after which the page must be drawn again. */
  public int events() {
    return runs.stream().mapToInt(Run::events).sum();
  }

  /** Returns the times, the texts of the scenario, and the states of all runs as JSON. */
  public String view() {
    Json view = new Json().startObject().field("now", runs.get(0).now()).field("start", start());
    view.field("end", end);
    if (guide != null) {
      guide.writeTo(view);
    }
    String states = runs.stream().map(Run::view).collect(Collectors.joining(","));
    return view + ",\"runs\":[" + states + "]}";
  }
}
