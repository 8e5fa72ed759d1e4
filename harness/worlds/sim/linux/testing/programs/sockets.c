// Conformance of sockets. The argument is the machine's own address.
#include "cases.h"
#include <ifaddrs.h>
#include <linux/tcp.h>
#include <net/if.h>

static int option(int descriptor, int level, int name) {
  int value;
  return getsockopt(descriptor, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

CASE(connections) {
  struct sockaddr_in address = ipv4(arguments[0], 0), peer, own;
  socklen_t size = sizeof peer;
  int listener = bound_socket(SOCK_STREAM | SOCK_NONBLOCK, &address),
      client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(socket(AF_INET, SOCK_STREAM, IPPROTO_UDP));
  SHOW(listen(creat("a", 0666), 1));
  SHOW(bind(listener, &address, size));
  SHOW(bind(client, &address, size));
  SHOW(accept(listener, NULL, NULL));
  SHOW(events_of(client));
  SHOW(read(client, buffer, 1));
  SHOW(write(client, "x", 1));
  SHOW(shutdown(listener, 9));
  SHOW(getpeername(client, &peer, &size));
  SHOW(connect(client, &address, size));
  SHOW(await(client, POLLOUT));
  SHOW(option(client, SOL_SOCKET, SO_ERROR));
  SHOW(option(client, SOL_SOCKET, SO_ERROR));

  SHOW(setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &(int){1}, 4));
  SHOW(listen(listener, 1));
  SHOW(accept(listener, NULL, NULL));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(connect(client, &address, size));
  SHOW(connect(client, &address, size));
  SHOW(await(listener, POLLIN));
  int server = accept(listener, &peer, &size);
  getsockname(client, &own, &size);
  SHOW(memcmp(&peer, &own, size));
  SHOW(option(server, IPPROTO_TCP, TCP_NODELAY));
  SHOW(setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval)));
  show_read(server, 1);
}

CASE(shared_listener) {
  struct sockaddr_in address = ipv4(arguments[0], 0);
  int listener = bound_socket(SOCK_STREAM, &address), clients[2];
  listen(listener, 2);
  for (int i = 0; i < 2; i++) {
    if (fork() != 0) continue;
    // A worker accepts, and its own child answers.
    int server = accept(listener, NULL, NULL);
    if (fork() == 0) _exit(write(server, buffer, read(server, buffer, 9)) < 0);
    _exit(wait(NULL) < 0);
  }
  for (int i = 0; i < 2; i++) SHOW(connect(clients[i] = socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address));
  for (int i = 0; i < 2; i++) {
    SHOW(write(clients[i], "hello", 5));
    show_read(clients[i], 9);
    show_read(clients[i], 9);
    SHOW(status_of(-1));
  }
}

CASE(streams) {
  int pair[2];
  tcp_pair(arguments[0], pair);
  SHOW(write(pair[0], "hello", 5));
  SHOW(shutdown(pair[0], SHUT_WR));
  SHOW(write(pair[0], "x", 1));
  SHOW(await(pair[1], POLLRDHUP));
  SHOW(recv(pair[1], buffer, 2, MSG_PEEK));
  show_read(pair[1], 9);
  show_read(pair[1], 9);

  tcp_pair(arguments[0], pair);
  SHOW(write(pair[0], "x", 1));
  await(pair[1], POLLIN);
  close(pair[1]);
  SHOW(await(pair[0], 0));
  show_read(pair[0], 1);
  SHOW(write(pair[0], "x", 1));

  // A reader that does not read stops its sender, and later gets every byte.
  tcp_pair(arguments[0], pair);
  long sent = 0, size = 0;
  while (sent < 1 << 26 && poll(&(struct pollfd){pair[0], POLLOUT, 0}, 1, 50) > 0) {
    size = send(pair[0], buffer, sizeof buffer, MSG_DONTWAIT);
    if (size > 0) sent += size;
  }
  SHOW(sent < 1 << 26);
  close(pair[0]);
  while ((size = recv(pair[1], buffer, sizeof buffer, MSG_WAITALL)) > 0) sent -= size;
  SHOW(sent);
}

static struct tcp_info info_of(int descriptor) {
  struct tcp_info info = {};
  SHOW(getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info}));
  return info;
}

CASE(tcp_info) {
  struct sockaddr_in address = ipv4(arguments[0], 0);
  int listener = bound_socket(SOCK_STREAM, &address), client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW(info_of(client).tcpi_state);
  const socklen_t sizes[] = {0, 1, 104, 224, -1};
  for (int i = 0; i < 5; i++) {
    socklen_t size = sizes[i];
    memset(buffer, 'x', 256);
    if (SHOW(getsockopt(client, IPPROTO_TCP, TCP_INFO, buffer, &size)) == 0) SHOW(buffer[SHOW(size)]);
  }
  SHOW(option(socket(AF_INET, SOCK_DGRAM, 0), IPPROTO_TCP, TCP_INFO));
  SHOW(option(socket(AF_UNIX, SOCK_STREAM, 0), IPPROTO_TCP, TCP_INFO));

  listen(listener, 7);
  connect(client, &address, sizeof address);
  await(listener, POLLIN);
  struct tcp_info info = info_of(listener);
  printf("%d %d %d\n", info.tcpi_state, info.tcpi_unacked, info.tcpi_sacked);
  int server = accept(listener, NULL, NULL);
  SHOW(write(client, "hello", 5));
  await(server, POLLIN);
  info = info_of(client);
  printf("%d %d %d\n", info.tcpi_state, info.tcpi_total_retrans, (int)info.tcpi_bytes_sent);
  SHOW(info.tcpi_rtt > 0 && info.tcpi_rto > info.tcpi_rtt && info.tcpi_snd_mss > 0 && info.tcpi_snd_cwnd > 0);
  SHOW(info_of(server).tcpi_bytes_received);
  usleep(50000);
  SHOW(info_of(server).tcpi_last_data_recv >= 30);

  shutdown(client, SHUT_WR);
  await(server, POLLRDHUP);
  SHOW(info_of(server).tcpi_state);
  SHOW(info_of(server).tcpi_bytes_received);
  close(server);
  await(client, POLLRDHUP);
  SHOW(info_of(client).tcpi_state);
}

CASE(datagrams) {
  struct sockaddr_in first = ipv4(arguments[0], 0), second = first, from;
  int one = bound_socket(SOCK_DGRAM, &first), other = bound_socket(SOCK_DGRAM, &second);
  SHOW(listen(one, 1));
  SHOW(write(one, "x", 1));
  SHOW(recv(one, buffer, 1, MSG_DONTWAIT));
  SHOW(sendto(one, buffer, 70000, 0, &second, sizeof second));
  SHOW(sendto(one, "hello", 5, 0, &second, sizeof second));
  SHOW(recv(other, buffer, 1, MSG_PEEK | MSG_TRUNC));
  struct msghdr message = {
      .msg_name = &from, .msg_namelen = sizeof from, .msg_iov = &(struct iovec){buffer, 2}, .msg_iovlen = 1};
  SHOW(recvmsg(other, &message, 0));
  SHOW(message.msg_flags);
  SHOW(memcmp(&from, &first, sizeof from));
  SHOW(connect(other, &first, sizeof first));
  SHOW(send(other, "", 0, 0));
  SHOW(await(one, POLLIN));
  SHOW(recv(one, buffer, 9, 0));
  SHOW(events_of(one));
}

CASE(unix_sockets) {
  struct sockaddr_un address = {AF_UNIX, "socket"}, peer;
  socklen_t size = sizeof address;
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(connect(client, &address, size));
  SHOW(bind(listener, &address, size));
  SHOW(bind(client, &address, size));
  SHOW(connect(client, &address, size));
  SHOW(open("socket", O_RDONLY));
  SHOW(listen(listener, 1));
  SHOW(connect(client, &address, size));
  SHOW(getpeername(client, &peer, &size));
  show(peer.sun_path, size);
  SHOW(write(client, "hello", 5));
  show_read(accept(listener, NULL, NULL), 9);
  int unnamed = socket(AF_UNIX, SOCK_DGRAM, 0);
  SHOW(bind(unnamed, &address, sizeof(sa_family_t)));
  SHOW(getsockname(unnamed, &peer, &size));
  SHOW(size);
  const int types[] = {SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET};
  for (int i = 0, pair[2]; i < 3; i++) {
    SHOW(socketpair(AF_UNIX, types[i] | SOCK_NONBLOCK, 0, pair));
    SHOW(write(pair[0], "one", 3));
    SHOW(write(pair[0], "two", 3));
    close(pair[0]);
    for (int reads = 0; reads < 3; reads++) show_read(pair[1], 9);
    SHOW(events_of(pair[1]));
    SHOW(write(pair[1], "x", 1));
  }
}

CASE(passed_descriptors) {
  int pair[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  put_file("a", "passed");
  struct cmsghdr *control = calloc(1, CMSG_SPACE(sizeof(int)));
  *control = (struct cmsghdr){CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
  int *file = (int *)CMSG_DATA(control);
  struct iovec part = {buffer, 2};
  struct msghdr message = {
      .msg_iov = &part, .msg_iovlen = 1, .msg_control = control, .msg_controllen = CMSG_SPACE(sizeof(int))};
  *file = open("a", O_RDONLY);
  for (int i = 0; i < 3; i++) SHOW(sendmsg(pair[0], &message, 0));
  close(*file);
  SHOW(sendmsg(pair[0], &message, 0));
  part.iov_len = 100;
  SHOW(read(pair[1], buffer, 100));
  SHOW(recvmsg(pair[1], &message, 0));
  show_read(*file, 100);
  message.msg_controllen = 0;
  SHOW(recvmsg(pair[1], &message, 0));
  SHOW(message.msg_flags);
}

CASE(interfaces) {
  SHOW(if_nametoindex("lo"));
  SHOW(if_nametoindex("none"));
  struct ifaddrs *each;
  for (SHOW(getifaddrs(&each)); each != NULL; each = each->ifa_next) {
    const struct sockaddr_in *address = (void *)each->ifa_addr, *mask = (void *)each->ifa_netmask;
    if (address == NULL || address->sin_family != AF_INET || address->sin_addr.s_addr != htonl(INADDR_LOOPBACK))
      continue;
    printf("%s %s %d\n", each->ifa_name, inet_ntoa(mask->sin_addr), each->ifa_flags & IFF_LOOPBACK);
  }
}
