// Conformance of shared ports, backlogs, options and UDP. The argument is the machine's own address.
#include "cases.h"
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>

static int set(int descriptor, int level, int name, int value) {
  return setsockopt(descriptor, level, name, &value, sizeof value);
}

// Returns what the option then is.
static int try_option(int descriptor, int level, int name, int value) {
  if (set(descriptor, level, name, value) < 0) return -1;
  return getsockopt(descriptor, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

static int sharing(int type, struct sockaddr_in *address) {
  int descriptor = socket(AF_INET, type | SOCK_NONBLOCK, 0);
  set(descriptor, SOL_SOCKET, SO_REUSEPORT, 1);
  SHOW(bind(descriptor, address, sizeof *address));
  getsockname(descriptor, address, &(socklen_t){sizeof *address});
  if (type == SOCK_STREAM) SHOW(listen(descriptor, 99));
  return descriptor;
}

static int connected(int type, const struct sockaddr_in *address) {
  int descriptor = socket(AF_INET, type, 0);
  if (connect(descriptor, address, sizeof *address) < 0 && errno != EINPROGRESS) show("connect", -1);
  return descriptor;
}

static int drain(int descriptor, int type) {
  int count = 0;
  while (poll(&(struct pollfd){descriptor, POLLIN, 0}, 1, 20) > 0) {
    count += (type == SOCK_STREAM ? close(accept(descriptor, NULL, NULL)) : read(descriptor, buffer, 1)) >= 0;
  }
  return count;
}

CASE(shared_ports) {
  for (int type = SOCK_STREAM; type <= SOCK_DGRAM; type++) {
    struct sockaddr_in address = ipv4(arguments[0], 0);
    int one = sharing(type, &address), other = sharing(type, &address);
    struct sockaddr_in elsewhere = ipv4("127.0.0.2", ntohs(address.sin_port));
    sharing(type, &elsewhere);
    SHOW(bind(socket(AF_INET, type, 0), &address, sizeof address));
    for (int i = 0; i < 40; i++) send(connected(type, &address), "x", 1, 0);
    int first = drain(one, type), second = drain(other, type);
    printf("%d %d %d\n", first + second, first > 0, second > 0);
    close(one);
    send(connected(type, &address), "x", 1, 0);
    SHOW(drain(other, type));
  }
}

// Not for Linux, where a listener on all addresses could be reached from outside.
CASE(specific_before_any) {
  struct sockaddr_in own = ipv4(arguments[0], 80), loopback = ipv4("127.0.0.1", 80), any = ipv4("0.0.0.0", 80);
  int listeners[] = {sharing(SOCK_STREAM, &loopback), sharing(SOCK_STREAM, &any), sharing(SOCK_STREAM, &own)};
  for (int round = 0; round < 2; round++) {
    for (int i = 0; i < 10; i++) connected(SOCK_STREAM, i < 3 ? &loopback : &own);
    for (int i = 0; i < 3 - round; i++) printf("%d ", drain(listeners[i], SOCK_STREAM));
    if (round == 0) close(listeners[2]);
  }
}

CASE(backlog) {
  struct sockaddr_in address = ipv4(arguments[0], 0), own = address, seen;
  int listener = bound_socket(SOCK_STREAM, &address), first = bound_socket(SOCK_STREAM, &own);
  listen(listener, 1);
  SHOW(connect(first, &address, sizeof address));
  connected(SOCK_STREAM, &address);
  usleep(20000);
  int late = connected(SOCK_STREAM | SOCK_NONBLOCK, &address);
  usleep(20000);
  SHOW(events_of(late));
  SHOW(connect(late, &address, sizeof address));
  accept(listener, &seen, &(socklen_t){sizeof seen});
  SHOW(seen.sin_port == own.sin_port);
  SHOW(await(late, POLLOUT));
}

CASE(closed_peers) {
  int pair[2];
  tcp_pair(arguments[0], pair);
  close(pair[1]);
  await(pair[0], POLLRDHUP);
  SHOW(write(pair[0], "x", 1));
  SHOW(await(pair[0], 0));
  SHOW(write(pair[0], "x", 1));

  struct sockaddr_in address = ipv4(arguments[0], 0);
  close(bound_socket(SOCK_DGRAM, &address));
  int unconnected = socket(AF_INET, SOCK_DGRAM, 0), sender = connected(SOCK_DGRAM, &address);
  SHOW(sendto(unconnected, "x", 1, 0, &address, sizeof address));
  SHOW(send(sender, "x", 1, 0));
  SHOW(await(sender, 0));
  show_read(sender, 1);
  SHOW(events_of(sender));
  SHOW(events_of(unconnected));
}

CASE(socket_options) {
  int pair[2], udp = socket(AF_INET6, SOCK_DGRAM, 0);
  SHOW(try_option(socket(AF_INET, SOCK_STREAM, 0), IPPROTO_TCP, TCP_FASTOPEN_CONNECT, 1));
  tcp_pair(arguments[0], pair);
  SHOW(try_option(pair[0], SOL_SOCKET, SO_KEEPALIVE, 7));
  SHOW(try_option(pair[0], SOL_SOCKET, SO_RCVBUF, 50000));
  SHOW(try_option(pair[0], SOL_SOCKET, SO_SNDBUF, 1));
  SHOW(try_option(pair[0], SOL_SOCKET, SO_TYPE, 1));
  SHOW(try_option(pair[0], IPPROTO_TCP, TCP_KEEPCNT, 0));
  SHOW(try_option(pair[0], IPPROTO_IP, IP_TTL, 256));
  SHOW(try_option(pair[0], IPPROTO_IP, IP_TTL, -1));
  SHOW(try_option(pair[0], IPPROTO_IPV6, IPV6_V6ONLY, 1));
  SHOW(try_option(udp, IPPROTO_TCP, TCP_NODELAY, 1));
  SHOW(try_option(udp, IPPROTO_IPV6, IPV6_V6ONLY, 1));
  struct sockaddr_in6 mapped = {.sin6_family = AF_INET6, .sin6_port = htons(9)};
  inet_pton(AF_INET6, "::ffff:127.0.0.1", &mapped.sin6_addr);
  SHOW(connect(udp, &mapped, sizeof mapped));
  SHOW(bind(udp, &mapped, sizeof mapped));

  SHOW(write(pair[1], "hello", 5));
  SHOW(recv(pair[0], buffer, 5, MSG_PEEK | MSG_WAITALL));
  SHOW(recv(pair[0], NULL, 2, MSG_TRUNC));
  show_read(pair[0], 9);
  SHOW(connect(pair[0], &(struct sockaddr){AF_UNSPEC}, sizeof(struct sockaddr)));
  show_read(pair[1], 9);
}

static void show_controls(int descriptor, size_t room) {
  struct msghdr message = {.msg_iov = &(struct iovec){buffer, 9}, .msg_iovlen = 1};
  message.msg_control = calloc(1, room);
  message.msg_controllen = room;
  SHOW(recvmsg(descriptor, &message, 0));
  printf("%d %zu\n", message.msg_flags, message.msg_controllen);
  for (struct cmsghdr *each = CMSG_FIRSTHDR(&message); each != NULL; each = CMSG_NXTHDR(&message, each)) {
    printf("%d %d", each->cmsg_level, each->cmsg_type);
    for (size_t i = 0; i < each->cmsg_len - CMSG_LEN(0); i++) printf(" %d", CMSG_DATA(each)[i]);
    putchar('\n');
  }
}

CASE(packet_details) {
  struct sockaddr_in address = ipv4("127.0.0.3", 0);
  int receiver = bound_socket(SOCK_DGRAM, &address), sender = connected(SOCK_DGRAM, &address);
  const int wanted[] = {IP_PKTINFO, IP_RECVTTL, IP_RECVTOS};
  for (int i = 0; i < 3; i++) SHOW(set(receiver, IPPROTO_IP, wanted[i], 1));
  set(sender, IPPROTO_IP, IP_TTL, 9);
  set(sender, IPPROTO_IP, IP_TOS, 16);
  SHOW(set(sender, IPPROTO_UDP, 103, 2));
  SHOW(write(sender, "hello", 5));
  show_controls(receiver, 200);
  show_controls(receiver, 50);
  show_controls(receiver, 8);
}

CASE(ipv6_packet_details) {
  struct sockaddr_in6 ipv6 = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
  int receiver = socket(AF_INET6, SOCK_DGRAM, 0);
  if (bind(receiver, &ipv6, sizeof ipv6) < 0) show("bind", -1);
  getsockname(receiver, &ipv6, &(socklen_t){sizeof ipv6});
  SHOW(set(receiver, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1));
  SHOW(sendto(socket(AF_INET6, SOCK_DGRAM, 0), "x", 1, 0, &ipv6, sizeof ipv6));
  show_controls(receiver, 200);
}

static ino_t inode_of(int descriptor) {
  struct stat status;
  return fstat(descriptor, &status) < 0 ? 0 : status.st_ino;
}

// Prints the columns of the socket's row that are the same in each run.
static void show_row(const char *path, const char *format, int descriptor) {
  FILE *table = fopen(path, "r");
  for (char columns[3][64]; fgets(buffer, 999, table) != NULL;) {
    ino_t inode;
    if (sscanf(buffer, format, columns[0], columns[1], columns[2], &inode) == 4 && inode == inode_of(descriptor))
      printf("%s: %s %s %s\n", path, columns[0], columns[1], columns[2]);
  }
}

static void show_diagnosis(int listener, int port, int states) {
  struct {
    struct nlmsghdr header;
    struct inet_diag_req_v2 body;
  } request = {{sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP}, {AF_INET, IPPROTO_TCP, 0, 0, states}};
  int link = socket(AF_NETLINK, SOCK_RAW, NETLINK_SOCK_DIAG);
  SHOW(write(link, &request, sizeof request));
  for (int size; (size = read(link, buffer, sizeof buffer)) > 0;) {
    for (struct nlmsghdr *each = (void *)buffer; NLMSG_OK(each, size); each = NLMSG_NEXT(each, size)) {
      const struct inet_diag_msg *entry = NLMSG_DATA(each);
      if (each->nlmsg_type != SOCK_DIAG_BY_FAMILY) return;
      if (entry->id.idiag_sport != port) continue;
      printf("%d %x %d %d ", entry->idiag_state, entry->id.idiag_src[0], entry->idiag_rqueue, entry->idiag_wqueue);
      SHOW(entry->idiag_inode == inode_of(listener));
    }
  }
}

CASE(socket_lists) {
  struct sockaddr_in address = ipv4("127.0.0.1", 0);
  int listener = bound_socket(SOCK_STREAM, &address);
  SHOW(listen(listener, 7));
  SHOW(write(connected(SOCK_STREAM, &address), "hello", 5));
  await(listener, POLLIN);
  show_diagnosis(listener, address.sin_port, 1 << TCP_LISTEN);
  int server = accept(listener, NULL, NULL), pair[2];
  await(server, POLLIN);
  show_diagnosis(listener, address.sin_port, 1 << TCP_ESTABLISHED);

  const char *internet = "%*s %[^:]:%*s %*s %s %s %*s %*s %*s %*s %lu";
  show_row("/proc/net/tcp", internet, listener);
  show_row("/proc/net/tcp", internet, server);
  show_row("/proc/net/udp", internet, connected(SOCK_DGRAM, &address));
  socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair);
  show_row("/proc/net/unix", "%*s %*s %*s %s %s %s %lu", pair[0]);
}

// Has an idle connection to a node that is then cut off, and tries a new one.
CASE(impatient_caller) {
  struct sockaddr_in address = ipv4(arguments[0], 80);
  for (int i = 0; i < 2; i++) {
    int caller = socket(AF_INET, SOCK_STREAM, 0);
    set(caller, SOL_SOCKET, SO_KEEPALIVE, 1);
    set(caller, IPPROTO_TCP, TCP_KEEPIDLE, 1);
    set(caller, IPPROTO_TCP, TCP_KEEPINTVL, 1);
    set(caller, IPPROTO_TCP, TCP_USER_TIMEOUT, 2500);
    if (show("connect", connect(caller, &address, sizeof address)) == 0) show("read", read(caller, buffer, 1));
  }
}

// Prints the address of `n2` whenever that changes.
CASE(watch_name) {
  static const char query[] = "\0\1\1\0\0\1\0\0\0\0\0\0\2n2\0\0\1\0\1";
  struct sockaddr_in name_server = ipv4("127.0.0.11", 53);
  int resolver = connected(SOCK_DGRAM, &name_server);
  for (int previous = -1;; usleep(100000)) {
    send(resolver, query, sizeof query - 1, 0);
    long size = read(resolver, buffer, 512);
    int answers = buffer[7];
    if (answers != previous) puts(answers == 0 ? "unknown" : inet_ntoa(*(struct in_addr *)(buffer + size - 4)));
    previous = answers;
  }
}

// Sends to a peer that reads everything at this interval in milliseconds, for about three seconds.
CASE(impatient_sender) {
  int pair[2];
  tcp_pair(arguments[0], pair);
  set(pair[0], IPPROTO_TCP, TCP_USER_TIMEOUT, 500);
  if (fork() == 0) {
    for (int slept = 0; slept < 3000; slept += atoi(arguments[1])) {
      usleep(atoi(arguments[1]) * 1000);
      recv(pair[1], buffer, sizeof buffer, MSG_DONTWAIT);
    }
    _exit(0);
  }
  close(pair[1]);
  while (send(pair[0], buffer, 65536, MSG_NOSIGNAL) > 0) continue;
  puts(errno == ETIMEDOUT ? "timed out" : "closed");
}
