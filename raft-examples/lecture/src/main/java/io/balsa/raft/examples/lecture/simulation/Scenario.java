package io.balsa.raft.examples.lecture.simulation;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A guided run. The reader can leave it at any point and continue with own actions.
 *
 * @param <P> the protocol
 * @param id the name in links, without digits at its start
 * @param title the title
 * @param source the place where the literature explains the subject, such as "§3.4"
 * @param start creates the nodes
 * @param begin the condition at which the reader takes over; the run up to it is not shown
 * @param steps the steps
 * @param conclusion explains the final state
 */
public record Scenario<P extends Protocol>(
    String id,
    String title,
    String source,
    Function<World, P> start,
    Predicate<P> begin,
    List<Step<P>> steps,
    String conclusion) {}
