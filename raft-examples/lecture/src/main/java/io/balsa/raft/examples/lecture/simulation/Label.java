package io.balsa.raft.examples.lecture.simulation;

/**
 * How the page shows a message.
 *
 * @param tone the kind of the message
 * @param name a short description for the reader, such as "RequestVote, term 2"
 * @param text the data that the message carries, or an empty text
 * @param number the term or proposal number, which determines the color
 */
public record Label(SentMessage.Tone tone, String name, String text, long number) {}
