#!/bin/sh
# The first process of a sandbox with emulated conditions. It routes TCP and UDP through a TUN device, unless DEVICE is empty,
# and runs the compiled conditions.c.
#
# Usage: conditions.sh PROGRAM DEVICE ARGUMENT...
set -eu
device=$2

[ "$$" = 1 ] || { echo 'This script changes the routes, so it runs only as the first process of a sandbox.' >&2 && exit 125; }

ip link set lo up
if [ -n "$device" ]; then
    # IPv6 would bypass the routes.
    [ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6
    # Packets come back from the device with source addresses that the kernel would reject there.
    for setting in all/rp_filter=0 default/rp_filter=0 all/accept_local=1 all/route_localnet=1; do
        echo "${setting#*=}" >"/proc/sys/net/ipv4/conf/${setting%=*}"
    done
    # The kernel does not forward a packet that it has already matched to a local socket.
    echo 0 >/proc/sys/net/ipv4/ip_early_demux
    # The device has no offloads, so the kernel splits all data into packets of the MTU. The benchmarks use loopback addresses,
    # and the fault tests 10.77.0.0/16. The rules send a packet to the device once, and then route it as usual.
    ip -batch - <<END
tuntap add dev $device mode tun
link set dev $device mtu 1500 txqueuelen 16384 up
route add table 1 127.0.0.0/8 dev $device src 127.0.0.1
address add 10.77.0.1/32 dev $device
route add table 1 10.77.0.0/16 dev $device src 10.77.0.1
rule add priority 4 table local
rule add priority 1 iif $device goto 4
rule add priority 2 ipproto tcp table 1
rule add priority 3 ipproto udp table 1
rule delete priority 0
END
fi

# The shell stays, to reap orphaned processes. It exits with the program, and the kernel then kills all that is left.
trap : INT TERM
"$@"
