package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.Message;
import io.balsa.raft.examples.lecture.simulation.Label;
import io.balsa.raft.examples.lecture.simulation.SentMessage.Tone;

/** Describes the messages of Raft on the page. */
final class MessageLabel {
  private MessageLabel() {}

  static Label of(Message message) {
    return switch (message) {
      case Message.PreVote m -> label(Tone.REQUEST, "PreVote for term " + m.term(), m);
      case Message.PreVoteReply m -> vote(m.granted(), "PreVote", m);
      case Message.RequestVote m -> label(Tone.REQUEST, "RequestVote, term " + m.term(), m);
      case Message.RequestVoteReply m -> vote(m.granted(), "vote", m);
      case Message.AppendEntries m ->
          m.entries().isEmpty()
              ? label(Tone.QUIET, "AppendEntries, heartbeat", m)
              : new Label(
                  Tone.DATA,
                  "AppendEntries, entry " + m.lastIndex(),
                  ServerView.text(m.entries().get(0)),
                  m.entries().get(0).term());
      case Message.AppendEntriesAccepted m ->
          label(Tone.YES, "accepted up to " + m.matchIndex(), m);
      case Message.AppendEntriesRejected m ->
          label(Tone.NO, "rejected: no match at " + m.previousIndex(), m);
      case Message.InstallSnapshot m ->
          new Label(Tone.DATA, "InstallSnapshot up to " + m.snapshot().index(), "snap.", m.term());
      case Message.TimeoutNow m -> label(Tone.REQUEST, "TimeoutNow", m);
      case Message.EarlierAcknowledgement _, Message.ReadIndex _, Message.ReadIndexReply _ ->
          label(Tone.QUIET, "other message", message);
    };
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
