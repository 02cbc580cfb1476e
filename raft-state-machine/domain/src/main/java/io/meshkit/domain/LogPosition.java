package io.meshkit.domain;

/** The term and index of an entry in the Raft log. */
public record LogPosition(long term, long index) {}
