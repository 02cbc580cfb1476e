package io.meshkit.server.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a {@link TestQuorum} parameter that receives the in-JVM quorum which all test classes share. Other classes use
 * it at the same time, so a test must use record names of its own, inject no fault, leave the clocks alone and not
 * close it.
 */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedQuorumResolver.class)
public @interface SharedQuorum {
    /** The number of nodes. There is one shared quorum for each number. */
    int nodes();
}
