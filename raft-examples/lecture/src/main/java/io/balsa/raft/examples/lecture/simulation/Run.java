package io.balsa.raft.examples.lecture.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One run of a protocol. The start, the actions and their times determine everything, so {@link
 * #link()} is enough to repeat the run.
 *
 * @param <P> the protocol
 */
public final class Run<P extends Protocol> {
  /** The milliseconds in which a scenario must begin. */
  private static final int MAX_BEGIN = 400;

  private final Course<P> course;
  private final Scenario<P> scenario;
  private final int seed;
  private final World world;
  private final P protocol;
  private final StringBuilder history = new StringBuilder();

  /** The actions that will be repeated, with their times. */
  private final Deque<String> repeated = new ArrayDeque<>();

  /**
   * The times at which a text of the scenario describes the state before the actions of its step.
   * These actions are repeated only when the clock moves on, so that the picture matches the text.
   */
  private final Set<Long> stops = new HashSet<>();

  private boolean hasBegun;

  Run(Course<P> course, Scenario<P> scenario, int seed) {
    this.course = course;
    this.scenario = scenario;
    this.seed = seed;
    world = World.of(seed);
    protocol = scenario.start().apply(world);
    while (!hasBegun && world.network().now() < MAX_BEGIN) {
      advance();
    }
  }

  /**
   * Returns the run that a link describes.
   *
   * @param course the course that the link names
   * @param link the part of the link after the name of the course
   */
  public static <P extends Protocol> Run<P> repeat(Course<P> course, String link) {
    String[] parts = link.split("/", 2);
    String[] numbers = parts[0].split("\\.");
    Run<P> run =
        numbers.length == 2
            ? course.explore(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]))
            : course.play(parts[0]);
    if (parts.length > 1) {
      run.replay(parts[1], timeOf(parts[1].substring(parts[1].lastIndexOf('/') + 1)));
    }
    return run;
  }

  /**
   * Returns a copy of this run at an earlier time. The copy repeats the later actions at their
   * times, until the reader acts.
   */
  public Run<P> at(long time) {
    Run<P> copy = new Run<>(course, scenario, seed);
    copy.stops.addAll(stops);
    copy.replay(history + (repeated.isEmpty() ? "" + now() : String.join("/", repeated)), time);
    return copy;
  }

  /** Repeats actions with their times, as in a link. Later actions follow when their time comes. */
  private void replay(String actions, long end) {
    repeated.addAll(List.of(actions.split("/")));
    repeatActionsUnlessAtStop();
    while (now() < end) {
      advance();
    }
  }

  private static long timeOf(String action) {
    return Long.parseLong(action.split("\\.", 2)[0]);
  }

  private void repeatActionsUnlessAtStop() {
    if (!stops.contains(now())) {
      repeatActions();
    }
  }

  private void repeatActions() {
    while (!repeated.isEmpty() && timeOf(repeated.getFirst()) <= now()) {
      String action = repeated.removeFirst();
      if (action.contains(".")) {
        execute(action.substring(action.indexOf('.') + 1).replace('.', ' '));
      }
    }
  }

  /** Returns the course and the start, without any action. */
  public String startLink() {
    return course.id() + "/" + scenario.id();
  }

  /** Returns the course, the start, all actions with their times, and the present time. */
  public String link() {
    return startLink() + "/" + history + now();
  }

  /** Returns the milliseconds since the start of the run. */
  public long now() {
    return world.network().now();
  }

  /** Returns the nodes. */
  public P protocol() {
    return protocol;
  }

  /** Returns the explanations. */
  public Journal journal() {
    return world.journal();
  }

  /**
   * Executes an action of the reader.
   *
   * @param action the name of the action and up to two arguments, separated by spaces
   */
  public void act(String action) {
    repeated.clear();
    stops.clear();
    execute(action);
  }

  /** Executes the actions of a step of the scenario. */
  void startStep(int number) {
    Step<P> step = scenario.steps().get(number);
    if (!step.actsAtOnce()) {
      stops.add(now());
    }
    step.actions().forEach(this::execute);
  }

  private void execute(String action) {
    history.append(now()).append('.').append(action.replace(' ', '.')).append('/');
    world.network().restartCount();
    perform(action);
  }

  private void perform(String action) {
    String[] words = action.split(" ");
    String first = words.length > 1 ? words[1] : "";
    String second = words.length > 2 ? words[2] : "";
    if (words[0].equals("separate")) {
      String text = "The network separates " + first + " from " + second + ".";
      journal().explain("", text.replace(",", ", "), "");
    } else if (words[0].equals("mendall") && world.network().hasCuts()) {
      journal().explain("", "All links work again.", "");
    }
    if (!world.network().act(words[0], first, second)) {
      protocol.act(words[0], first, second);
    }
  }

  /** Passes one millisecond, unless the run is over. */
  public void advance() {
    if (!protocol.isOver()) {
      repeatActions(); // those that have waited at a stop
      world.network().tick().forEach(protocol::receive);
      protocol.tick();
      repeatActionsUnlessAtStop();
      hasBegun |= scenario.begin().test(protocol);
    }
  }

  /** Returns whether the scenario has begun, which depends on the seed. */
  boolean hasBegun() {
    return hasBegun;
  }

  List<Step<P>> steps() {
    return scenario.steps();
  }

  /** Returns whether the condition holds at which a step of the scenario ends. */
  boolean isDone(int step) {
    return scenario.steps().get(step).isDone().test(protocol);
  }

  String conclusion() {
    return scenario.conclusion();
  }

  /**
   * Returns a number that rises when a message is sent or arrives, a decision is explained, or an
   * action is executed.
   */
  public int events() {
    return world.network().events() + world.journal().explanations().size() + history.length();
  }

  /** Returns the state as JSON. */
  public String view() {
    Json view = new Json().startObject();
    world.network().writeTo(view);
    protocol.writeTo(view);
    world.journal().writeTo(view);
    view.field("course", course.id())
        .field("scenario", scenario.id())
        .field("title", scenario.title())
        .field("source", scenario.source());
    return view.endObject().toString();
  }
}
