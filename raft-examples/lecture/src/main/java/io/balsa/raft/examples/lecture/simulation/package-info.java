/**
 * The simulation that all protocols of the page share: a clock, a network with faults, a list of
 * explanations, and guided scenarios. A run is determined by its seed and its actions.
 *
 * <p>A protocol is plugged in with three classes:
 *
 * <ol>
 *   <li>An implementation of {@link io.balsa.raft.examples.lecture.simulation.Protocol} owns the
 *       nodes. It gets ticks, messages and actions, and describes the nodes for the page.
 *   <li>A list of {@link io.balsa.raft.examples.lecture.simulation.Scenario scenarios}, possibly
 *       empty.
 *   <li>A {@link io.balsa.raft.examples.lecture.simulation.Course} with both. If two courses have a
 *       scenario with the same id and the same number of steps, the page can show them side by
 *       side. The class {@code io.balsa.raft.examples.lecture.Page} lists all courses.
 * </ol>
 *
 * <p>If the protocol is in another module, the module becomes a dependency in {@code pom.xml}.
 *
 * <p>The script of the page needs no change, because it draws the generic description.
 */
package io.balsa.raft.examples.lecture.simulation;
