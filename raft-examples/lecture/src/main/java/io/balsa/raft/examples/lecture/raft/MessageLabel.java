package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.Message;
import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;

/** Describes the messages of Raft on the page. */
final class MessageLabel {
  private MessageLabel() {}

  static Label of(Message message) {
    if (message instanceof Message.PreVote m) {
      return label(Tone.REQUEST, "PreVote for term " + m.term(), m);
    } else if (message instanceof Message.PreVoteReply m) {
      return vote(m.granted(), "PreVote", m);
    } else if (message instanceof Message.RequestVote m) {
      return label(Tone.REQUEST, "RequestVote, term " + m.term(), m);
    } else if (message instanceof Message.RequestVoteReply m) {
      return vote(m.granted(), "vote", m);
    } else if (message instanceof Message.AppendEntries m) {
      return m.entries().isEmpty()
          ? label(Tone.QUIET, "AppendEntries, heartbeat", m)
          : new Label(
              Tone.DATA,
              "AppendEntries, entry " + m.lastIndex(),
              ServerView.text(m.entries().get(0)),
              m.entries().get(0).term());
    } else if (message instanceof Message.AppendEntriesAccepted m) {
      return label(Tone.YES, "accepted up to " + m.matchIndex(), m);
    } else if (message instanceof Message.AppendEntriesRejected m) {
      return label(Tone.NO, "rejected: no match at " + m.previousIndex(), m);
    } else if (message instanceof Message.InstallSnapshot m) {
      String name = "InstallSnapshot up to " + m.snapshot().index();
      return new Label(Tone.DATA, name, "snap.", m.term());
    } else if (message instanceof Message.TimeoutNow) {
      return label(Tone.REQUEST, "TimeoutNow", message);
    }
    return label(Tone.QUIET, "other message", message);
  }

  private static Label label(Tone tone, String name, Message message) {
    return new Label(tone, name, "", message.term());
  }

  private static Label vote(boolean granted, String request, Message message) {
    return granted
        ? label(Tone.YES, request + " granted", message)
        : label(Tone.NO, request + " refused", message);
  }
}
