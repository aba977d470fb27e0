package io.balsa.raft.examples.lecture.transcript;

import io.balsa.raft.examples.lecture.simulation.Json;
import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.Protocol;
import io.balsa.raft.examples.lecture.simulation.SentMessage;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;
import io.balsa.raft.examples.lecture.simulation.World;
import io.balsa.raft.model.LogPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Shows a transcript. Each millisecond is one line of the file. */
public final class Recording implements Protocol {
  private final World world;
  private final List<String> lines;
  private final Map<String, RecordedNode> nodes = new TreeMap<>();

  /** The known commands of clients by the position of their entry. */
  private final Map<LogPosition, String> commands = new HashMap<>();

  private boolean isInDecisions;

  Recording(World world, List<String> lines) {
    this.world = world;
    this.lines = lines;
  }

  /** Returns the state of a node in the notation of the transcripts, without its leader. */
  String status(String node) {
    return nodes.get(node).status();
  }

  @Override
  public boolean isOver() {
    return world.network().now() >= lines.size();
  }

  @Override
  public void tick() {
    int number = (int) world.network().now();
    String line = lines.get(number - 1);
    try {
      play(line);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("line " + number + " has an unknown notation: " + line, e);
    }
  }

  private void play(String line) {
    if (line.isBlank()) {
      isInDecisions = false;
      nodes.values().forEach(RecordedNode::endBlock);
    } else if (line.equals("----")) {
      isInDecisions = true;
    } else if (line.startsWith("#")) {
      world.journal().explain("", line.substring(1).trim(), "comment");
    } else if (!isInDecisions) {
      world.journal().explain("", line, "command");
      command(Line.of(line.split(" # ")[0]));
    } else if (line.startsWith(TranscriptFile.EXPECTED)) {
      world.journal().explain("", line.substring(TranscriptFile.EXPECTED.length()), "expected");
    } else {
      world.journal().explain("", line, "");
      decision(line);
    }
  }

  private RecordedNode node(String id) {
    RecordedNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("unknown node: " + id);
    }
    return node;
  }

  // ---- commands

  private void command(Line line) {
    String first = line.word(1);
    switch (line.word(0)) {
      case "cluster" -> form(line);
      case "log" -> {
        List<Long> terms = line.numbers(2);
        long last = terms.isEmpty() ? 0 : terms.getLast();
        long term = line.number("term", last);
        node(first).restore("follower", term, "none", line.number("commit", 0), terms);
      }
      case "crash" -> node(first).crash();
      case "restart" -> node(first).restart();
      case "hold-disk" -> node(first).holdDisk();
      case "release-disk" -> node(first).releaseDisk();
      case "snapshot" -> node(first).takeSnapshot();
      case "wipe" -> nodes.put(first, new RecordedNode(first));
      case "cut" -> cut(line);
      case "partition" -> {
        List<String> others = new ArrayList<>(nodes.keySet());
        others.removeAll(line.words());
        List<String> group = line.words().subList(1, line.words().size());
        world.network().act("separate", String.join(",", group), String.join(",", others));
      }
      case "heal" -> world.network().act("mendall", "", "");
      default -> {}
    }
  }

  private void cut(Line line) {
    String[] oneWay = line.word(1).split("→");
    if (oneWay.length == 2) {
      world.network().act("cut", oneWay[0], oneWay[1]);
    } else {
      world.network().act("separate", line.word(1), line.word(2));
    }
  }

  private void form(Line line) {
    nodes.clear();
    commands.clear();
    world.network().act("mendall", "", "");
    String leader = line.option("leader");
    line.words().stream().skip(1).forEach(voter -> add(voter, leader, leader));
    line.list("learners").forEach(learner -> add(learner, leader, "none"));
    line.list("spare").forEach(spare -> add(spare, "", "none"));
  }

  /** Adds a node. If the cluster has a leader, its first entry is committed on all members. */
  private void add(String id, String leader, String vote) {
    RecordedNode node = new RecordedNode(id);
    if (!leader.isEmpty()) {
      node.restore(id.equals(leader) ? "leader" : "follower", 1, vote, 1, List.of(1L));
    }
    nodes.put(id, node);
  }

  // ---- decisions and messages

  private void decision(String line) {
    int end = line.indexOf(' ');
    String subject = line.substring(0, end);
    String text = line.substring(end).trim();
    String[] ends = subject.split("[→↛⇢]");
    if (ends.length == 2) {
      message(ends[0], ends[1], subject.contains("↛"), text);
    } else if (subject.equals("▸")) {
      response(text);
    } else if (!subject.equals("✘")) {
      node(subject).decide(text, nodes);
    }
  }

  /** Shows a message until the next line. */
  private void message(String from, String to, boolean isLost, String text) {
    int next = (int) world.network().now();
    while (next < lines.size() && lines.get(next).isBlank()) {
      next++;
    }
    int duration = next + 1 - (int) world.network().now();
    RecordedNode sender = nodes.get(from);
    Label label = new Label(tone(text), text, "+", sender == null ? 0 : sender.term());
    world.network().show(from, to, label, isLost, duration);
  }

  private static Tone tone(String message) {
    if (message.endsWith(" denied") || message.startsWith("AppendEntriesRejected")) {
      return Tone.NO;
    } else if (message.endsWith(" granted") || message.startsWith("AppendEntriesAccepted")) {
      return Tone.YES;
    } else if (message.contains(" entries=") || message.startsWith("InstallSnapshot")) {
      return Tone.DATA;
    }
    return message.startsWith("AppendEntries") ? Tone.QUIET : Tone.REQUEST;
  }

  /** The response "a b is 4@2" means that the commands a and b are the entries 4 and 5. */
  private void response(String text) {
    int end = text.lastIndexOf(" is ");
    if (end > 0 && text.contains("@")) {
      LogPosition first = RecordedNode.position(text.substring(end + 4));
      String[] names = text.substring(0, end).split(" ");
      for (int i = 0; i < names.length; i++) {
        commands.put(new LogPosition(first.term(), first.index() + i), names[i]);
      }
    }
  }

  // ---- the view

  /** The reader can only watch. */
  @Override
  public void act(String verb, String first, String second) {}

  /** The messages have arrived when the transcript reports their effects. */
  @Override
  public void receive(SentMessage message) {}

  @Override
  public void writeTo(Json view) {
    view.startList("nodes");
    long now = world.network().now();
    nodes.values().forEach(node -> node.view(commands).writeTo(view, now));
    view.endList().startList("slots").endList().startList("actions").endList();
  }
}
