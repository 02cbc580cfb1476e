package io.meshkit.domain.rules;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Caller;

/** A rule of docs/reference/authorization.md. It keeps what it needs to know about earlier steps of one run. */
interface Invariant {
    /** Called before the request is sent. */
    default void prepare(String region, Caller caller, Message request) {}

    /** Reports each violation to {@link World#report}. */
    void check(Step step);
}
