package io.meshkit.jepsen.net;

/**
 * One direction of the network connection between two nodes of a fault test. A partition is a set of such links on
 * which packets are dropped.
 */
public record Link(String from, String to) implements Comparable<Link> {
    public Link {
        if (from.equals(to)) {
            throw new IllegalArgumentException("cannot create a link from " + from + " to itself");
        }
    }

    @Override
    public int compareTo(Link other) {
        int byFrom = from.compareTo(other.from);
        return byFrom != 0 ? byFrom : to.compareTo(other.to);
    }

    @Override
    public String toString() {
        return from + "→" + to;
    }
}
