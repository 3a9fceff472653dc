//! The kinds of request that clients send, to topic partitions and to the metadata group.

use serde::Serialize;
use vsr::machine::codec::Command as PartitionCommand;
use vsr::machine::metadata::Command as MetadataCommand;

/// A kind of client request. Add variants only at the end: weight tables and random selection use
/// the discriminant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub enum Action {
    SendMessages = 0,
    Poll = 1,
    StoreOffset = 2,
    DeleteOffset = 3,
    GetOffset = 4,
    CreateStream = 5,
    UpdateStream = 6,
    DeleteStream = 7,
    CreateTopic = 8,
    UpdateTopic = 9,
    DeleteTopic = 10,
    CreatePartitions = 11,
    DeletePartitions = 12,
    CreateUser = 13,
    UpdateUser = 14,
    ChangePassword = 15,
    DeleteUser = 16,
    CreateToken = 17,
    DeleteToken = 18,
    CreateConsumerGroup = 19,
    DeleteConsumerGroup = 20,
    JoinConsumerGroup = 21,
    LeaveConsumerGroup = 22,
    GetStream = 23,
    GetTopic = 24,
    GetUser = 25,
    GetCatalogue = 26,
}

impl Action {
    /// Every variant, in discriminant order.
    pub const ALL: [Self; 27] = [
        Self::SendMessages,
        Self::Poll,
        Self::StoreOffset,
        Self::DeleteOffset,
        Self::GetOffset,
        Self::CreateStream,
        Self::UpdateStream,
        Self::DeleteStream,
        Self::CreateTopic,
        Self::UpdateTopic,
        Self::DeleteTopic,
        Self::CreatePartitions,
        Self::DeletePartitions,
        Self::CreateUser,
        Self::UpdateUser,
        Self::ChangePassword,
        Self::DeleteUser,
        Self::CreateToken,
        Self::DeleteToken,
        Self::CreateConsumerGroup,
        Self::DeleteConsumerGroup,
        Self::JoinConsumerGroup,
        Self::LeaveConsumerGroup,
        Self::GetStream,
        Self::GetTopic,
        Self::GetUser,
        Self::GetCatalogue,
    ];

    pub(crate) const COUNT: usize = Self::ALL.len();

    #[must_use]
    pub(crate) const fn index(self) -> usize {
        self as usize
    }

    /// Whether the request goes to a topic partition rather than the metadata group.
    #[must_use]
    pub(crate) const fn targets_partition(self) -> bool {
        self.index() <= Self::GetOffset.index()
    }

    /// Classifies a request body. Returns `None` if it is malformed.
    #[must_use]
    pub(crate) fn from_body(body: &[u8]) -> Option<Self> {
        match PartitionCommand::decode(body) {
            Ok(command) => Some(Self::from_partition_command(command)),
            Err(_) => MetadataCommand::decode(body)
                .ok()
                .map(Self::from_metadata_command),
        }
    }

    fn from_partition_command(command: PartitionCommand<'_>) -> Self {
        match command {
            PartitionCommand::SendMessages { .. } => Self::SendMessages,
            PartitionCommand::StoreOffset { .. } | PartitionCommand::NoteOffset { .. } => {
                Self::StoreOffset
            }
            PartitionCommand::DeleteOffset { .. } => Self::DeleteOffset,
            PartitionCommand::Poll { .. } | PartitionCommand::PollPinned => Self::Poll,
            PartitionCommand::GetOffset { .. } | PartitionCommand::GetNotedOffset { .. } => {
                Self::GetOffset
            }
        }
    }

    fn from_metadata_command(command: MetadataCommand<'_>) -> Self {
        match command {
            MetadataCommand::CreateStream { .. } => Self::CreateStream,
            MetadataCommand::UpdateStream { .. } => Self::UpdateStream,
            MetadataCommand::DeleteStream { .. } => Self::DeleteStream,
            MetadataCommand::CreateTopic { .. } => Self::CreateTopic,
            MetadataCommand::UpdateTopic { .. } => Self::UpdateTopic,
            MetadataCommand::DeleteTopic { .. } => Self::DeleteTopic,
            MetadataCommand::CreatePartitions { .. } => Self::CreatePartitions,
            MetadataCommand::DeletePartitions { .. } => Self::DeletePartitions,
            MetadataCommand::CreateUser { .. } => Self::CreateUser,
            MetadataCommand::UpdateUser { .. } => Self::UpdateUser,
            MetadataCommand::ChangePassword { .. } => Self::ChangePassword,
            MetadataCommand::DeleteUser { .. } => Self::DeleteUser,
            MetadataCommand::CreateToken { .. } => Self::CreateToken,
            MetadataCommand::DeleteToken { .. } => Self::DeleteToken,
            MetadataCommand::CreateConsumerGroup { .. } => Self::CreateConsumerGroup,
            MetadataCommand::DeleteConsumerGroup { .. } => Self::DeleteConsumerGroup,
            MetadataCommand::JoinConsumerGroup { .. } => Self::JoinConsumerGroup,
            MetadataCommand::LeaveConsumerGroup { .. } => Self::LeaveConsumerGroup,
            MetadataCommand::GetStream { .. } => Self::GetStream,
            MetadataCommand::GetTopic { .. } => Self::GetTopic,
            MetadataCommand::GetUser { .. } => Self::GetUser,
            MetadataCommand::GetCatalogue => Self::GetCatalogue,
        }
    }
}

/// Pins the discriminants: inserting an action in the middle would change every seed's workload.
const _: () = {
    assert!(Action::COUNT == 27, "append to the list, and to this count");
    let mut index = 0;
    while index < Action::COUNT {
        assert!(Action::ALL[index].index() == index, "append only");
        index += 1;
    }
    assert!(Action::SendMessages.index() == 0, "append only");
    assert!(Action::CreateStream.index() == 5, "append only");
    assert!(Action::CreateUser.index() == 13, "append only");
    assert!(Action::GetCatalogue.index() == 26, "append only");
};
