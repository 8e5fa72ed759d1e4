// TCP, UDP, Unix and netlink sockets. Traffic on loopback and Unix sockets stays in the kernel. All other traffic goes
// to the simulator's network. That has only IPv4, which an IPv6 socket reaches through mapped addresses.
#pragma once
#include "../files/files.h"
#include <netinet/in.h>
#include <sys/queue.h>
#include <sys/un.h>

// Linux's default, and the most that a program may ask for.
#define BUFFER_SIZE 212992
#define DEFAULT_HOPS 64
#define MAX_OPTIONS 64
// Older C libraries lack these two options of UDP.
#define UDP_SEGMENT_SIZE 103
#define UDP_MERGE_SEGMENTS 104

// Copies the start of a value. GCC 16's analyzer takes a local one for uninitialized if the size is not a constant.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wanalyzer-use-of-uninitialized-value"
static inline void copy_start(void *to, const void *value, size_t size) {
  memcpy(to, value, size);
}
#pragma GCC diagnostic pop

typedef struct Address {
  uint32_t ip;   // in host order
  uint32_t port; // netlink uses all 32 bits
  bool is_ipv6;  // then INADDR_ANY stands for `::`, and INADDR_LOOPBACK for `::1`

  // Of a Unix socket. An abstract name has no inode.
  uint8_t name_size;
  char name[sizeof(((struct sockaddr_un *)0)->sun_path) + 1];
  ino_t inode;
} Address;

// The files of one SCM_RIGHTS message.
typedef struct Rights {
  size_t count;
  File *files[253];
} Rights;

// What the IP header of a datagram says, apart from its source.
typedef struct {
  uint32_t local_ip; // the address of this machine that it uses, or INADDR_ANY for the default
  uint8_t hops, traffic_class;
  long arrived_at;
} Route;

// All that is sent or received together with the bytes of one call.
typedef struct {
  bool has_address;
  Address address; // of the other side
  Route route;
  size_t segment_size;
  Rights *rights;           // the holder of the envelope must free them
  struct ucred credentials; // none if the process is 0
  bool is_truncated;
} Envelope;

typedef struct Attachment Attachment;
typedef enum { UNCONNECTED, LISTENING, CONNECTING, CONNECTED, DISCONNECTED } SocketState;

typedef struct Socket {
  File file;
  int family, type, protocol;
  bool is_raw; // a netlink socket of either type has datagrams
  SocketState state;
  LIST_ENTRY(Socket) in_all;
  Address local, remote;
  bool is_bound;
  struct Socket *next_bound;

  int id; // its number on the simulator's network, or 0
  struct Socket *next_with_hash;
  // The other end inside this machine. That of a Unix datagram socket may have a different peer itself.
  struct Socket *peer;
  struct ucred peer_credentials; // a listener has its own here
  // A Unix socket that has found no room at another is told when that changes.
  const struct Socket *awaited;
  bool is_awaited;
  Timer syn_timer;
  int syn_retries;
  Timer window_timer; // armed while the peer inside this machine has no room, if there is a user timeout

  Buffer received; // bytes, datagrams, or a listener's connections
  size_t queued;   // how many datagrams or connections that is
  size_t bytes_read, bytes_sent;
  long sent_at, received_at; // of the last data, or when the connection began
  unsigned backlog;
  Attachment *attachments;
  int error;
  bool has_queued_error;
  bool is_connect_unreported, is_unaccepted;
  bool is_read_shut, is_write_shut, has_peer_ended;
  bool is_send_buffer_full, is_receive_buffer_full;

  struct {
    int numbers[MAX_OPTIONS];
    size_t receive_size, send_size;
    struct linger linger;
    long receive_timeout, send_timeout;
    bool uses_reno;
  } options;
} Socket;

// socket.c
extern LIST_HEAD(SocketList, Socket) all_sockets;
Socket *create_socket(int family, int type, int flags) __attribute__((returns_nonnull));
long use_socket(int descriptor, Socket **socket);
bool is_internet(const Socket *socket);
long take_error(Socket *socket);
Deadline deadline_of(long timeout);
long receive_on(Socket *socket, Transfer *transfer, Envelope *envelope);
long send_on(Socket *socket, Transfer *transfer, Envelope *envelope);

// addresses.c
bool is_loopback(const Address *address);
// Whether it is for a multicast or a broadcast.
bool is_group(const Address *address);
bool is_own_ip(uint32_t ip);
long read_ipv6_address(const struct in6_addr *ip, Address *address);
struct in6_addr to_ipv6(const Address *address);
long read_address(const Socket *socket, const void *from, socklen_t size, Address *address);
// Also finds the file of a Unix socket.
long read_destination(const Socket *socket, const void *from, socklen_t size, Address *address);
long write_address(const Socket *socket, const Address *address, void *to, socklen_t *size);
// The address that `destination` sees as that of the socket.
Address source_for(const Socket *socket, const Address *destination);
Address local_address_of(const Socket *socket);

// binding.c
long bind_if_needed(Socket *socket);
void unbind(Socket *socket);
bool is_taken(const Socket *socket, bool allows_sharing);
bool is_reachable_from_outside(const Socket *socket);
// The socket of this machine that gets what is sent from `source` to `address`, with the protocol of `sender`.
Socket *find_receiver(const Socket *sender, const Address *source, const Address *address);
bool is_bound_with_other_type(const Socket *sender, const Address *address);

// listeners.c
bool has_room_in_backlog(const Socket *listener);
Socket *queue_connection(Socket *listener, const Address *local, const Address *remote);
void refuse_waiting_connections(Socket *listener);

// connections.c
void join(Socket *one, Socket *other);
long connect_tcp(Socket *socket, const Address *address, int flags);
void fail_connection(Socket *socket, int error);
void receive_end(Socket *socket);
void disconnect(Socket *socket);
// Applies TCP_USER_TIMEOUT to a peer on loopback that does not read.
void watch_window(Socket *sender);

// unix.c
struct ucred current_credentials(void);
long find_unix_receiver(const Socket *sender, const Address *address, Socket **receiver);
long connect_unix(Socket *socket, const Address *address);
void await_room(Socket *sender, Socket *receiver);
void announce_room(Socket *receiver);
// Disconnects the datagram sockets whose peer it is.
void leave_senders(const Socket *receiver);

// streams.c
long read_stream(Socket *socket, Transfer *transfer, Envelope *envelope);
long write_stream(Socket *socket, Transfer *transfer, Envelope *envelope);
bool has_room_in_stream(const Socket *socket);
void update_receive_window(Socket *socket);

// datagrams.c
long read_datagram(Socket *socket, Transfer *transfer, Envelope *envelope);
long write_datagram(Socket *socket, Transfer *transfer, Envelope *envelope);
long deliver_datagram(Socket *receiver, const Address *source, Transfer *transfer, Envelope *envelope);
bool has_room_for_datagram(Socket *sender, Socket *receiver);
void refuse_datagram(Socket *sender);
size_t next_datagram_size(const Socket *socket);

// attachments.c
void free_rights(Rights *rights);
// Adds the sender's credentials if either side wants them. It may ask the simulator.
void add_credentials(const Socket *sender, const Socket *receiver, Envelope *envelope);
// Attaches the envelope's files and credentials, if any, to the last `size` bytes that the socket has received.
void attach(Socket *receiver, Envelope *envelope, size_t size);
// How many bytes of a stream one read may take, after those that it has put into the envelope.
size_t readable_at_once(const Socket *socket, const Envelope *envelope);
// Puts what is attached to the next `size` bytes into the envelope. Call it before they count as read.
void detach(Socket *socket, Envelope *envelope, size_t size, bool peeks);
void drop_attachments(Socket *socket);

// control-messages.c
long read_control_messages(const Socket *socket, const struct msghdr *message, Envelope *envelope);
void write_control_messages(const Socket *socket, struct msghdr *message, const Envelope *envelope, int flags);

// option-table.c
void set_default_options(Socket *socket);
bool is_number_option(int level, int name);
int option_of(const Socket *socket, int level, int name);
long set_number_option(Socket *socket, int level, int name, int value);

// options.c
void apply_keep_alive(const Socket *socket);
// Fills in what control messages may then override.
void apply_udp_options(const Socket *socket, Envelope *envelope);

// tcp-info.c
// netinet/tcp.h has these numbers, but cannot be included together with linux/tcp.h, and lacks the newer fields.
enum {
  STATE_ESTABLISHED = 1,
  STATE_SYN_SENT,
  STATE_FIN_WAIT2 = 5,
  STATE_CLOSE = 7,
  STATE_CLOSE_WAIT,
  STATE_LISTEN = 10
};
// Linux uses these states for the other protocols too.
int tcp_state_of(const Socket *socket);
void describe_tcp(const Socket *socket, void *to, socklen_t *size);

// listing.c
size_t size_of_listing(void);
void list_sockets(void *to);

// network.c
void attach_to_network(Socket *socket);
void detach_from_network(Socket *socket, bool resets);
void handle_network_event(const Record *event);
